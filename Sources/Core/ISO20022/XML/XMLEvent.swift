/// A step through a document, as a parser reports it.
public enum XMLEvent: Hashable, Sendable {
    /// The name has no prefix. `Ccy` is the only attribute of ISO 20022.
    case start(name: String, namespace: String, currency: String?, line: Int)
    /// The text behind the last tag, without white space at its ends.
    case end(text: String)
}
