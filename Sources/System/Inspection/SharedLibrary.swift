import Glibc

/// A library or its data cannot be used.
public struct InspectionFailure: Error, CustomStringConvertible {
    public let description: String

    init(_ description: String) { self.description = description }
}

/// A library that is loaded at run time, and stays loaded.
@safe struct SharedLibrary {
    private let handle: UnsafeMutableRawPointer

    init(_ name: String) throws(InspectionFailure) {
        guard let handle = unsafe dlopen(name, RTLD_NOW | RTLD_LOCAL) else {
            throw InspectionFailure(unsafe String(cString: dlerror()))
        }
        unsafe self.handle = handle
    }

    @unsafe func function<Function>(_ name: String) throws(InspectionFailure) -> Function {
        guard let symbol = unsafe dlsym(handle, name) else {
            throw InspectionFailure("the library has no function \(name)")
        }
        return unsafe unsafeBitCast(symbol, to: Function.self)
    }
}
