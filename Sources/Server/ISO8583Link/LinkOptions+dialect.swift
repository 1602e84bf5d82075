package import ISO8583
import ISO8583Connector
package import Links

extension LinkOptions {
    /// Nil for a link that names none, and speaks the standard one.
    package var dialect: Dialect? {
        get { (ownConnector as? ISO8583Connector)?.dialect }
        set { ownConnector = newValue.map(ISO8583Connector.init) }
    }
}
