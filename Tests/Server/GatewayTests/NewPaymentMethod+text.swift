public import Requests

/// Tests compare asks by their texts, in which a class would show only its name.
extension NewPaymentMethod: CustomDebugStringConvertible {
    public var debugDescription: String {
        Mirror(reflecting: self).children.map { String(reflecting: $0.value) }
            .joined(separator: ", ")
    }
}
