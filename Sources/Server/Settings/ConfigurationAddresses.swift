import ConfigText
public import Environment
import WebWire

extension ConfigurationSection {
    func address(_ key: String) throws(CommandFailure) -> SocketAddress {
        let text = try value(
            key, expecting: "one address, such as 127.0.0.1:8080 or [::1]:8080"
        ) { $0 }
        do throws(AddressText.Mistake) {
            return try AddressText.read(text)
        } catch {
            throw failure(key, error.what, remedy: error.remedy)
        }
    }

    /// One that others connect to: the system does not choose its port.
    func addressWithPort(_ key: String) throws(CommandFailure) -> SocketAddress {
        let address = try address(key)
        guard address.port > 0 else {
            throw failure(key, "port 0 cannot be connected to", remedy: "name the port")
        }
        return address
    }

    /// Nil without the key.
    func url(_ key: String) throws(CommandFailure) -> String? {
        guard has(key) else { return nil }
        return try value(key, expecting: "a URL with http:// or https://") {
            HTTPURL($0) == nil ? nil : $0
        }
    }
}

extension SocketAddress {
    /// Whether two listeners of one machine cannot have these addresses both. 0 is any port that is
    /// free.
    public func collides(with other: SocketAddress) -> Bool {
        guard port == other.port, port > 0 else { return false }
        return host == other.host || covers(other) || other.covers(self)
    }

    /// Whether a listener at this address gets the other's connections too. The name localhost is
    /// one of two addresses, or both.
    private func covers(_ other: SocketAddress) -> Bool {
        switch host {
        case "::": true
        case "0.0.0.0": !other.host.contains(":")
        case "localhost": ["127.0.0.1", "::1"].contains(other.host)
        default: false
        }
    }
}
