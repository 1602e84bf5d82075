import ArgumentParser
import CommandKit

/// How long the certificates are valid that a command makes.
struct ValidityOption: ParsableArguments {
    @Option(help: "The validity period of the certificates, from 10s to 366d.")
    var validity = ValidityArgument.ofNodes

    var duration: Duration { validity.duration }
}
