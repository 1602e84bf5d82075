import Dialects
import ISO8583

extension MessageSpecification {
    static let sunny1987 = Dialect.standard.specification
}
