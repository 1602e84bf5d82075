// Requests and links are the interface of this target: its callers need no further import.
@_exported public import Links
@_exported public import Requests
