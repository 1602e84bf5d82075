package import Environment
package import MAC
import Payments

/// The way to an ISO 8583 host, and the protection of its messages.
package struct HostLinkOptions: Sendable {
    /// The paths are those of PEM files.
    package struct TLS: Hashable, Sendable {
        /// Nil for the system's.
        package let authorities: String?
        /// The name in the host's certificate; nil for the host of the dialled address.
        package let serverName: String?
        package let certificate: String?
        package let key: String?

        package init(authorities: String?, serverName: String?, certificate: String?, key: String?)
        {
            self.authorities = authorities
            self.serverName = serverName
            self.certificate = certificate
            self.key = key
        }
    }

    /// Where a MAC key is.
    package enum KeyPlace: Hashable, Sendable {
        case hsm(label: String)
        /// For development only.
        case file(String)
    }

    /// Tried in order when the link's address fails.
    package var spareAddresses: [SocketAddress] = []
    /// Nil for plain TCP.
    package var tls: TLS?
    /// Whether a live link with a dialect may go without TLS.
    package var allowsPlaintext = false
    package var macKey: KeyPlace?
    /// While the key changes: the host's messages under this one are accepted too.
    package var previousMACKey: KeyPlace?

    // Opened by the node's process alone: other readers of its file may lack the right to.

    package var channels: (any ServerChannels)?
    /// Without it a dialect with a MAC sends nothing.
    package var authenticator: (any MessageAuthenticator)?
    package var previousAuthenticator: (any MessageAuthenticator)?
}

extension LinkOptions {
    /// Whether real card numbers cross its connection unencrypted.
    package var exposesCards: Bool {
        isLive && methods.contains(.card) && web == nil && host.tls == nil
    }
}
