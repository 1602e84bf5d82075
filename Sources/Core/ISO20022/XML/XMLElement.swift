public import Primitives

/// An element to write.
public struct XMLElement: Sendable {
    private let name: String
    private var attributes = ""
    private var text = ""
    private var children: [XMLElement] = []

    /// - Parameter path: a name, or nested ones such as `Id/IBAN`.
    public init(_ path: String, _ text: String) {
        self.init(path) { $0.text = text }
    }

    /// Leaves out children that are nil.
    public init(_ path: String, _ children: [XMLElement?]) {
        self.init(path) { $0.children = children.compactMap { $0 } }
    }

    public init(_ path: String, _ amount: BankAmount) {
        self.init(path) {
            ($0.attributes, $0.text) = (" Ccy=\"\(amount.currency.uppercased())\"", amount.digits)
        }
    }

    public init(_ path: String, _ time: Timestamp) {
        let parts = CivilTime(time)
        let clock = [parts.hour, parts.minute, parts.second].map { "\(100 + $0)".dropFirst() }
        self.init(path, "\(CivilDay(time))T\(clock.joined(separator: ":"))Z")
    }

    /// - Parameter account: an IBAN, or `ROUTING/ACCOUNT`.
    public init(idOf account: String) {
        let parts = account.split(separator: "/")
        self.init(parts.count == 2 ? "Id/Othr/Id" : "Id/IBAN", String(parts.last ?? ""))
    }

    private init(_ path: String, fill: (inout XMLElement) -> Void) {
        let parts = path.split(separator: "/", maxSplits: 1)
        name = String(parts[0])
        if parts.count == 2 {
            children = [XMLElement(String(parts[1]), fill: fill)]
        } else {
            fill(&self)
        }
    }

    /// The file with this element as its message.
    ///
    /// - Parameter version: such as `pain.001.001.09`.
    public func document(version: String) -> [UInt8] {
        var root = XMLElement("Document", [self])
        root.attributes = " xmlns=\"\(Self.namespace(of: version))\""
        var text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
        root.write(to: &text, indent: "")
        return Array(text.utf8)
    }

    public static func namespace(of version: String) -> String {
        "urn:iso:std:iso:20022:tech:xsd:\(version)"
    }

    private func write(to output: inout String, indent: String) {
        output += "\(indent)<\(name)\(attributes)>"
        for scalar in text.unicodeScalars {
            switch scalar {
            case "&": output += "&amp;"
            case "<": output += "&lt;"
            case ">": output += "&gt;"
            default: output.unicodeScalars.append(scalar)
            }
        }
        if !children.isEmpty {
            output += "\n"
            for child in children { child.write(to: &output, indent: indent + "  ") }
            output += indent
        }
        output += "</\(name)>\n"
    }
}
