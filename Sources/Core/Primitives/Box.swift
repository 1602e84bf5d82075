/// A large value that seldom changes, behind one pointer: a copy is one retain.
public final class Box<Value: Sendable>: Sendable {
    public let value: Value

    @inlinable public init(_ value: consuming Value) { self.value = value }
}

extension Box: Equatable where Value: Equatable {
    @inlinable public static func == (left: Box, right: Box) -> Bool {
        left === right || left.value == right.value
    }
}

extension Box: Hashable where Value: Hashable {
    @inlinable public func hash(into hasher: inout Hasher) { hasher.combine(value) }
}

extension Box: CustomStringConvertible {
    public var description: String {
        #if hasFeature(Embedded)
        "box"
        #else
        "\(value)"
        #endif
    }
}

/// A large optional member in a box. Each module that copies its owner compiles that copy member by
/// member, so a smaller owner shortens the build. Nil allocates nothing.
@propertyWrapper
public struct Boxed<Value: Sendable>: Sendable {
    @usableFromInline var box: Box<Value>?

    @inlinable public init(wrappedValue: Value?) { box = wrappedValue.map { Box($0) } }

    @inlinable public var wrappedValue: Value? {
        get { box?.value }
        set { self = Boxed(wrappedValue: newValue) }
    }
}

extension Boxed: Equatable where Value: Equatable {}
extension Boxed: Hashable where Value: Hashable {}
