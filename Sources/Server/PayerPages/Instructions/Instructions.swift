import MerchantAPI
import Payments
import Primitives
import Records

/// The HTML that tells a payer how to finish: a code to scan, or a prompt to answer.
/// `Sources/Web/checkout/waiting.ts` counts down, copies, and watches for the result.
struct Instructions {
    let attempt: PayerAttempt
    let locale: PageLocale

    private var texts: MethodTexts { locale.methods }
    var title: String { locale.name(of: attempt.kind) }

    /// The method as its payer knows it.
    var label: HTMLText {
        let digits: HTMLText = #" <bdi dir="ltr">•••• \#(attempt.lastFour)</bdi>"#
        return attempt.lastFour.isEmpty ? "\(title)" : "\(title)\(digits)"
    }

    /// For the page of a result.
    var facts: HTMLText {
        var parts: [HTMLText] = [#"<p class="card">\#(label)</p>"#]
        if let reference = attempt.mandateReference {
            parts.append(
                #"<p class="card">\#(texts.mandateReference): <bdi>\#(reference)</bdi></p>"#)
        }
        return HTMLText(parts + [testLink])
    }

    /// - Parameters:
    ///   - path: that of the instructions page, below which the images are.
    ///   - more: stands at the end.
    func waiting(at path: String, more: HTMLText = "") -> HTMLText {
        let action = attempt.acceptance?.action
        let prompt: HTMLText = #"<p>\#(texts.onPhone)</p><p class="card">\#(label)</p>"#
        // Without the script the page reloads, but leaves time to copy a code.
        return """
            <div id="waiting" class="notice \(action == nil ? "wait" : "bank")" \
            data-deadline="\(String(attempt.acceptance?.deadline.milliseconds ?? 0))">
            <noscript><meta http-equiv="refresh" content="\(action == nil ? "5" : "20")"></noscript>
            <h1>\(title)</h1>
            \(action.map { steps($0, path) } ?? prompt)
            <p>\(texts.timeLeft): <strong id="left" role="timer" dir="ltr" \
            data-seconds="\(String(attempt.secondsLeft))">\(clock)</strong></p>
            <p class="note">\(locale.texts.reloads)</p>
            \(testLink)\(more)</div>
            """
    }

    private func steps(_ action: CustomerAction, _ path: String) -> HTMLText {
        guard let code = action.code else {
            // Processors' pages refuse to be framed.
            return """
                <p>\(texts.nextStep)</p>
                <a class="button" href="\(path)" target="_blank">\(locale.texts.proceed)</a>
                """
        }
        // A phone cannot scan its own screen: Pix is pasted, and UPI opens an app.
        var onPhone: HTMLText = ""
        if attempt.kind == .pix {
            onPhone = """
                <code id="text" dir="ltr">\(code)</code>
                <button id="copy" aria-live="polite" data-done="\(texts.copied)" hidden>\
                \(texts.copy)</button>
                """
        } else if code.hasPrefix("upi://") {
            onPhone = #"<a class="button" href="\#(code)" target="_blank">\#(texts.openApp)</a>"#
        }
        return """
            <p>\(texts.scan)</p>
            <img id="qr" src="\(path)/qr.svg" alt="QR" width="224" height="224">
            \(onPhone)
            """
    }

    /// `2:59`, or `3:59:59`.
    private var clock: String {
        let left = attempt.secondsLeft
        let parts = (left < 3600 ? [] : [left / 3600]) + [left / 60 % 60, left % 60]
        return parts.dropFirst().reduce("\(parts[0])") { "\($0):\($1 < 10 ? "0" : "")\($1)" }
    }

    private var testLink: HTMLText {
        guard let url = attempt.acceptance?.testPage else { return "" }
        return """
            <p><a id="play" class="receipt" href="\(url)" target="_blank">\
            \(locale.texts.testMode): \(texts.playPayer)</a></p>
            """
    }
}
