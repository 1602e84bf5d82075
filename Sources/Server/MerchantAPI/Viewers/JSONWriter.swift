import Records

/// Writes one JSON text (RFC 8259) for a viewer, member by member in the order of the calls, two
/// blanks to a level. The same calls give the same bytes everywhere.
package struct JSONWriter {
    private var text = JSONBuffer()
    let viewer: Viewer
    private var depth = 0
    /// Whether something was already written at this level, so that a comma has to come next.
    private var isFollower = false
    /// The only members that are written at this level; nil for all.
    private var publicMembers: Set<String>?

    var version: APIVersion { viewer.version }

    private init(for viewer: Viewer) {
        self.viewer = viewer
    }

    /// The root object. A browser gets none of its members before it is declared.
    package static func object(
        for viewer: Viewer = .stranger, _ body: (inout JSONWriter) -> Void
    ) -> [UInt8] {
        var writer = JSONWriter(for: viewer)
        writer.object { writer in
            writer.declare(.plain)
            body(&writer)
        }
        writer.text.append(UInt8(ascii: "\n"))
        return writer.text.finish()
    }

    /// Names the kind of the open object, which limits a browser to its public members.
    mutating func declare(_ schema: @autoclosure () -> ObjectSchema) {
        if viewer.kind == .browser { publicMembers = schema().publicMembers }
    }

    /// Nests an object of another resource, or leaves it out where the viewer may not read that.
    mutating func embed(
        _ name: String, of resource: APIResource, _ body: (inout JSONWriter) -> Void
    ) {
        if viewer.sees(resource) { object(name, body) }
    }

    /// An object of another resource in an array, or its id where the viewer may not read that.
    mutating func element(
        _ id: String, of resource: APIResource, _ body: (inout JSONWriter) -> Void
    ) {
        if viewer.sees(resource) { object(body) } else { element(id) }
    }

    /// A client secret, or an address that leads to it; nil where the viewer may not confirm.
    func secret(_ secret: String, of intents: APIResource) -> String? {
        viewer.seesSecrets(of: intents) ? secret : nil
    }

    /// An object as a value: the root, or an element of an array.
    package mutating func object(_ body: (inout JSONWriter) -> Void) {
        startElement()
        container("{", "}", body)
    }

    package mutating func object(_ name: String, _ body: (inout JSONWriter) -> Void) {
        guard startMember(name) else { return }
        container("{", "}", body)
    }

    package mutating func array(_ name: String, _ body: (inout JSONWriter) -> Void) {
        guard startMember(name) else { return }
        container("[", "]", body)
    }

    /// A string as an element of an array.
    package mutating func element(_ value: String) {
        startElement()
        text.append(quoting: value)
    }

    // These are not inlined: a payment has fifty members, and code that runs once is slow to load.

    @inline(never)
    package mutating func null(_ name: String) {
        if startMember(name) { text.append(word: "null") }
    }

    /// Absent values are written as null.
    @inline(never)
    package mutating func member(_ name: String, _ value: String?) {
        guard startMember(name) else { return }
        if let value { text.append(quoting: value) } else { text.append(word: "null") }
    }

    @inline(never)
    package mutating func member(_ name: String, _ integer: Int64?) {
        guard startMember(name) else { return }
        if let integer { text.append(decimal: integer) } else { text.append(word: "null") }
    }

    @inline(never)
    package mutating func member(_ name: String, _ flag: Bool) {
        if startMember(name) { text.append(word: flag ? "true" : "false") }
    }

    /// A value that another writer has written, whose further lines move `indentation` blanks to
    /// the right.
    package mutating func member(_ name: String, written value: [UInt8], indentation: Int) {
        guard startMember(name) else { return }
        for byte in value {
            if byte == UInt8(ascii: "\n") {
                text.newLine(indentation: indentation)
            } else {
                text.append(byte)
            }
        }
    }

    /// False for a member that the viewer does not see.
    @inline(never)
    private mutating func startMember(_ name: String) -> Bool {
        guard publicMembers?.contains(name) ?? true else { return false }
        startElement()
        text.append(quoting: name)
        text.append(UInt8(ascii: ":"))
        text.skipBlanks(1)
        return true
    }

    private mutating func startElement() {
        if isFollower { text.append(UInt8(ascii: ",")) }
        if depth > 0 { text.newLine(indentation: depth * 2) }
        isFollower = true
    }

    private mutating func container(
        _ open: Unicode.Scalar, _ close: Unicode.Scalar, _ body: (inout JSONWriter) -> Void
    ) {
        text.append(UInt8(ascii: open))
        depth += 1
        isFollower = false
        let outer = publicMembers.take()
        body(&self)
        publicMembers = outer
        depth -= 1
        if isFollower { text.newLine(indentation: depth * 2) }
        text.append(UInt8(ascii: close))
        isFollower = true
    }
}
