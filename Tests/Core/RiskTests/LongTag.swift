import Testing

extension Tag {
    /// Runs in `make test-long`, and not in `make test`.
    @Tag static var long: Self
}
