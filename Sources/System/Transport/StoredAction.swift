/// A closure for an array or a dictionary, which would allocate a wrapper for a bare one each time
/// that it goes in or comes out.
struct StoredAction {
    let run: () -> Void
}
