// Requests are the interface of this target: a caller of the gateway needs no second import.
@_exported public import Requests
