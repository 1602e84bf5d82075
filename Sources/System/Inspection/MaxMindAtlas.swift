import CInspection
public import Environment
import Glibc
import Synchronization

/// Countries and networks from files in MaxMind's format, by libmaxminddb.
public final class MaxMindAtlas: AddressAtlas {
    private let paths: (countries: String?, networks: String?)
    private let files = Mutex<(countries: MaxMindFile?, networks: MaxMindFile?)>((nil, nil))

    public init(countries: String?, networks: String?) throws(InspectionFailure) {
        paths = (countries, networks)
        try reload()
    }

    /// Reads the files again. After a failure the old ones stay.
    public func reload() throws(InspectionFailure) {
        let countries = try paths.countries.map(MaxMindFile.init)
        let networks = try paths.networks.map(MaxMindFile.init)
        files.withLock { $0 = (countries, networks) }
    }

    public var hasCountries: Bool { paths.countries != nil }

    public func country(of address: [UInt8]) -> String? {
        files.withLock { $0.countries }?.country(of: address)
    }

    public func network(of address: [UInt8]) -> UInt32? {
        files.withLock { $0.networks }?.network(of: address)
    }
}

// Proof: nothing changes between `init` and `deinit`, and look-ups only read.
@safe private final class MaxMindFile: @unchecked Sendable {
    private let database: UnsafeMutablePointer<MMDB_s>
    private let find: SunnyDatabaseFind
    private let value: SunnyDatabaseValue
    private let end: SunnyDatabaseClose

    /// Files of cities, the largest kind, have less than half of it.
    private static let byteCountMax = 512 << 20

    init(_ path: String) throws(InspectionFailure) {
        let library = try SharedLibrary("libmaxminddb.so.0")
        let begin: SunnyDatabaseOpen = try unsafe library.function("MMDB_open")
        let words: SunnyDatabaseError = try unsafe library.function("MMDB_strerror")
        unsafe find = try library.function("MMDB_lookup_sockaddr")
        unsafe value = try library.function("MMDB_aget_value")
        unsafe end = try library.function("MMDB_close")
        // The library maps its file. With a copy in memory the loop waits for no disk, and a file
        // that is overwritten cannot end the process.
        let copy = unsafe sunny_memory_file("addresses", 0)
        defer { close(copy) }
        try Self.copy(path, to: copy)
        let opened = UnsafeMutablePointer<MMDB_s>.allocate(capacity: 1)
        unsafe opened.initialize(to: MMDB_s())
        let status = unsafe begin("/proc/self/fd/\(copy)", UInt32(MMDB_MODE_MMAP), opened)
        guard status == MMDB_SUCCESS else {
            unsafe opened.deallocate()
            let reason = unsafe words(status).map { unsafe String(cString: $0) }
            throw InspectionFailure("\(path): \(reason ?? "not a MaxMind file")")
        }
        unsafe database = opened
    }

    deinit {
        unsafe end(database)
        unsafe database.deallocate()
    }

    private static func copy(_ path: String, to copy: Int32) throws(InspectionFailure) {
        let file = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        defer { close(file) }
        var buffer = [UInt8](repeating: 0, count: 1 << 20)
        for _ in 0...byteCountMax / buffer.count {
            let count = file < 0 ? -1 : unsafe read(file, &buffer, buffer.count)
            if count == 0 { return }
            guard count > 0, unsafe write(copy, buffer, count) == count else {
                let reason = unsafe String(cString: strerror(errno))
                throw InspectionFailure("\(path): \(reason)")
            }
        }
        throw InspectionFailure("\(path) has more than \(byteCountMax >> 20) MiB")
    }

    func country(of address: [UInt8]) -> String? {
        let found = unsafe sunny_address_value(
            find, value, database, address, address.count, "country", "iso_code")
        guard unsafe found.type == MMDB_DATA_TYPE_UTF8_STRING, unsafe found.data_size == 2 else {
            return nil
        }
        let letters = withExtendedLifetime(self) { unsafe [found.bytes[0], found.bytes[1]] }
        guard letters.allSatisfy({ (0x41...0x5A).contains($0) }) else { return nil }
        return String(decoding: letters, as: UTF8.self)
    }

    func network(of address: [UInt8]) -> UInt32? {
        let found = unsafe sunny_address_value(
            find, value, database, address, address.count, "autonomous_system_number", nil)
        if unsafe found.type == MMDB_DATA_TYPE_UINT16 { return UInt32(unsafe found.uint16) }
        return unsafe found.type == MMDB_DATA_TYPE_UINT32 ? found.uint32 : nil
    }
}
