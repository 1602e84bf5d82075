/// The words for regional methods in one language of `PageTexts`, on the payment page and in the
/// payment element.
struct MethodTexts: Sendable {
    /// The heading above the methods, and the names that are no brands.
    let choose, debit, mobileMoney: String
    let holder, provider, badIBAN, badMobile, badTaxID: String
    /// Stands in a form that a redirect, a code or a prompt follows.
    let nextStep: String
    let scan, copy, copied, openApp, timeLeft, onPhone, otherMethod: String
    let failed, timedOut, submitted, debitTakes: String
    /// Labels of the creditor's identifier and of the mandate's reference.
    let creditor, mandateReference: String
    let playPayer: String
    /// `#` stands for the creditor's name.
    let mandate: String
    /// The heading of a failure.
    let unpaid: String
    /// Button, result and note of an account that is kept for later.
    let save, saved, consent: String
    let needsAddress: String

    /// Labels that are the same in every language.
    static let (iban, taxID) = ("IBAN", "CPF / CNPJ")

    func mandate(for creditor: String) -> String {
        mandate.split(separator: "#", omittingEmptySubsequences: false).joined(separator: creditor)
    }

    /// By the language's code of ISO 639-1.
    static let all: [String: MethodTexts] = [
        "en": english, "de": german, "fr": french, "es": spanish, "it": italian, "pt": portuguese,
        "nl": dutch, "pl": polish, "ja": japanese, "zh": chinese, "ar": arabic, "he": hebrew,
        "hi": hindi, "sw": swahili, "id": indonesian, "tr": turkish,
    ]

    static let english = MethodTexts(
        choose: "Payment method", debit: "SEPA Direct Debit", mobileMoney: "Mobile money",
        holder: "Account holder", provider: "Provider",
        badIBAN: "Check the IBAN. The account has to be in the SEPA area.",
        badMobile: "Check the mobile number and its provider.", badTaxID: "Check the CPF or CNPJ.",
        nextStep: "You will confirm the payment in the next step.",
        scan: "Scan this code with your banking or payment app.", copy: "Copy code",
        copied: "Copied", openApp: "Open the app", timeLeft: "Time left",
        onPhone: "Approve the payment on your phone.", otherMethod: "Pay another way",
        failed: "The payment did not go through. Try again, or pay another way.",
        timedOut: "The time to pay has run out. Please try again.", submitted: "Payment submitted",
        debitTakes: "Your account will be debited within the next few days.",
        creditor: "Creditor identifier", mandateReference: "Mandate reference",
        playPayer: "Play the payer",
        mandate: """
            By confirming, you authorise (A) # to send instructions to your bank to debit your \
            account and (B) your bank to debit your account in accordance with those \
            instructions. You are entitled to a refund from your bank under the terms and \
            conditions of your agreement with your bank. A refund must be claimed within 8 weeks \
            starting from the date on which your account was debited.
            """,
        unpaid: "Payment failed", save: "Save account", saved: "Account saved",
        consent: "This mandate also covers future payments to the shop.",
        needsAddress: "For an account in this country, your address is needed too.")

    static let german = MethodTexts(
        choose: "Zahlungsart", debit: "SEPA-Lastschrift", mobileMoney: "Mobile Money",
        holder: "Kontoinhaber", provider: "Anbieter",
        badIBAN: "Prüfen Sie die IBAN. Das Konto muss im SEPA-Raum geführt werden.",
        badMobile: "Prüfen Sie die Mobilnummer und den Anbieter.",
        badTaxID: "Prüfen Sie die CPF oder CNPJ.",
        nextStep: "Sie bestätigen die Zahlung im nächsten Schritt.",
        scan: "Scannen Sie diesen Code mit Ihrer Bank- oder Bezahl-App.", copy: "Code kopieren",
        copied: "Kopiert", openApp: "App öffnen", timeLeft: "Verbleibende Zeit",
        onPhone: "Bestätigen Sie die Zahlung auf Ihrem Telefon.", otherMethod: "Anders bezahlen",
        failed: "Die Zahlung ist fehlgeschlagen. Versuchen Sie es erneut oder zahlen Sie anders.",
        timedOut: "Die Zeit zum Bezahlen ist abgelaufen. Bitte versuchen Sie es erneut.",
        submitted: "Zahlung beauftragt",
        debitTakes: "Ihr Konto wird in den nächsten Tagen belastet.",
        creditor: "Gläubiger-Identifikationsnummer", mandateReference: "Mandatsreferenz",
        playPayer: "Zahler spielen",
        mandate: """
            Mit Ihrer Bestätigung ermächtigen Sie #, Zahlungen von Ihrem Konto mittels \
            Lastschrift einzuziehen. Zugleich weisen Sie Ihr Kreditinstitut an, diese \
            Lastschriften einzulösen. Sie können innerhalb von 8 Wochen, beginnend mit dem \
            Belastungsdatum, die Erstattung des belasteten Betrages verlangen. Es gelten dabei \
            die mit Ihrem Kreditinstitut vereinbarten Bedingungen.
            """,
        unpaid: "Zahlung fehlgeschlagen", save: "Konto speichern", saved: "Konto gespeichert",
        consent: "Dieses Mandat gilt auch für künftige Zahlungen an den Shop.",
        needsAddress: "Für ein Konto in diesem Land wird auch Ihre Adresse benötigt.")

    static let french = MethodTexts(
        choose: "Moyen de paiement", debit: "Prélèvement SEPA", mobileMoney: "Mobile money",
        holder: "Titulaire du compte", provider: "Opérateur",
        badIBAN: "Vérifiez l’IBAN. Le compte doit se trouver dans la zone SEPA.",
        badMobile: "Vérifiez le numéro de mobile et son opérateur.",
        badTaxID: "Vérifiez le CPF ou le CNPJ.",
        nextStep: "Vous confirmerez le paiement à l’étape suivante.",
        scan: "Scannez ce code avec votre application bancaire ou de paiement.",
        copy: "Copier le code", copied: "Copié", openApp: "Ouvrir l’application",
        timeLeft: "Temps restant", onPhone: "Validez le paiement sur votre téléphone.",
        otherMethod: "Payer autrement",
        failed: "Le paiement n’a pas abouti. Réessayez ou payez autrement.",
        timedOut: "Le délai de paiement est écoulé. Veuillez réessayer.",
        submitted: "Paiement transmis",
        debitTakes: "Votre compte sera débité dans les prochains jours.",
        creditor: "Identifiant du créancier", mandateReference: "Référence du mandat",
        playPayer: "Simuler le payeur",
        mandate: """
            En confirmant, vous autorisez (A) # à envoyer des instructions à votre banque pour \
            débiter votre compte, et (B) votre banque à débiter votre compte conformément à ces \
            instructions. Vous bénéficiez du droit d’être remboursé par votre banque selon les \
            conditions décrites dans la convention que vous avez passée avec elle. Une demande de \
            remboursement doit être présentée dans les 8 semaines suivant la date de débit de \
            votre compte.
            """,
        unpaid: "Échec du paiement", save: "Enregistrer le compte", saved: "Compte enregistré",
        consent: "Ce mandat vaut aussi pour les futurs paiements à la boutique.",
        needsAddress: "Pour un compte dans ce pays, votre adresse est aussi nécessaire.")

    static let spanish = MethodTexts(
        choose: "Método de pago", debit: "Adeudo directo SEPA", mobileMoney: "Dinero móvil",
        holder: "Titular de la cuenta", provider: "Operador",
        badIBAN: "Revise el IBAN. La cuenta debe estar en la zona SEPA.",
        badMobile: "Revise el número de móvil y su operador.", badTaxID: "Revise el CPF o el CNPJ.",
        nextStep: "Confirmará el pago en el paso siguiente.",
        scan: "Escanee este código con su aplicación bancaria o de pagos.",
        copy: "Copiar el código", copied: "Copiado", openApp: "Abrir la aplicación",
        timeLeft: "Tiempo restante", onPhone: "Apruebe el pago en su teléfono.",
        otherMethod: "Pagar de otra forma",
        failed: "El pago no se ha completado. Inténtelo de nuevo o pague de otra forma.",
        timedOut: "Se ha agotado el tiempo para pagar. Inténtelo de nuevo.",
        submitted: "Pago enviado",
        debitTakes: "El importe se cargará en su cuenta en los próximos días.",
        creditor: "Identificador del acreedor", mandateReference: "Referencia del mandato",
        playPayer: "Simular al pagador",
        mandate: """
            Al confirmar, usted autoriza (A) a # a enviar instrucciones a su entidad para adeudar \
            su cuenta y (B) a su entidad a efectuar los adeudos siguiendo esas instrucciones. \
            Tiene derecho al reembolso por su entidad en los términos y condiciones del contrato \
            suscrito con ella. La solicitud de reembolso deberá efectuarse dentro de las 8 \
            semanas que siguen a la fecha de adeudo en cuenta.
            """,
        unpaid: "Pago fallido", save: "Guardar la cuenta", saved: "Cuenta guardada",
        consent: "Este mandato cubre también los pagos futuros a la tienda.",
        needsAddress: "Para una cuenta de este país también se necesita su dirección.")

    static let italian = MethodTexts(
        choose: "Metodo di pagamento", debit: "Addebito diretto SEPA", mobileMoney: "Mobile money",
        holder: "Intestatario del conto", provider: "Operatore",
        badIBAN: "Controlla l’IBAN. Il conto deve trovarsi nell’area SEPA.",
        badMobile: "Controlla il numero di cellulare e l’operatore.",
        badTaxID: "Controlla il CPF o il CNPJ.",
        nextStep: "Confermerai il pagamento nel passaggio successivo.",
        scan: "Inquadra questo codice con la tua app bancaria o di pagamento.",
        copy: "Copia il codice", copied: "Copiato", openApp: "Apri l’app",
        timeLeft: "Tempo rimasto", onPhone: "Approva il pagamento sul tuo telefono.",
        otherMethod: "Paga in un altro modo",
        failed: "Il pagamento non è riuscito. Riprova o paga in un altro modo.",
        timedOut: "Il tempo per pagare è scaduto. Riprova.", submitted: "Pagamento inviato",
        debitTakes: "L’importo sarà addebitato sul tuo conto nei prossimi giorni.",
        creditor: "Identificativo del creditore", mandateReference: "Riferimento del mandato",
        playPayer: "Simula il pagatore",
        mandate: """
            Confermando, autorizzi (A) # a richiedere alla tua banca l’addebito del tuo conto e \
            (B) la tua banca a eseguire l’addebito secondo tali disposizioni. Hai diritto al \
            rimborso dalla tua banca secondo le condizioni del contratto stipulato con essa. Il \
            rimborso deve essere richiesto entro 8 settimane dalla data di addebito in conto.
            """,
        unpaid: "Pagamento non riuscito", save: "Salva il conto", saved: "Conto salvato",
        consent: "Questo mandato vale anche per i pagamenti futuri al negozio.",
        needsAddress: "Per un conto in questo paese serve anche il tuo indirizzo.")

    static let portuguese = MethodTexts(
        choose: "Forma de pagamento", debit: "Débito direto SEPA", mobileMoney: "Dinheiro móvel",
        holder: "Titular da conta", provider: "Operadora",
        badIBAN: "Verifique o IBAN. A conta deve estar na área SEPA.",
        badMobile: "Verifique o número de telefone e a operadora.",
        badTaxID: "Verifique o CPF ou CNPJ.",
        nextStep: "O pagamento será confirmado na próxima etapa.",
        scan: "Leia este código com o app do seu banco ou de pagamentos.", copy: "Copiar código",
        copied: "Copiado", openApp: "Abrir o app", timeLeft: "Tempo restante",
        onPhone: "Aprove o pagamento no seu telefone.", otherMethod: "Pagar de outra forma",
        failed: "O pagamento não foi concluído. Tente novamente ou pague de outra forma.",
        timedOut: "O prazo para pagar terminou. Tente novamente.", submitted: "Pagamento enviado",
        debitTakes: "O valor será debitado da sua conta nos próximos dias.",
        creditor: "Identificação do credor", mandateReference: "Referência da autorização",
        playPayer: "Simular o pagador",
        mandate: """
            Ao confirmar, autoriza (A) # a enviar instruções ao seu banco para debitar a sua \
            conta e (B) o seu banco a debitar a sua conta de acordo com essas instruções. Tem o \
            direito de exigir do seu banco o reembolso do montante debitado, nos termos e \
            condições acordados com ele. O reembolso deve ser solicitado no prazo de 8 semanas a \
            contar da data do débito na sua conta.
            """,
        unpaid: "Pagamento não concluído", save: "Salvar conta", saved: "Conta salva",
        consent: "Esta autorização vale também para pagamentos futuros à loja.",
        needsAddress: "Para uma conta neste país, o seu endereço também é necessário.")

    static let dutch = MethodTexts(
        choose: "Betaalmethode", debit: "SEPA-incasso", mobileMoney: "Mobiel geld",
        holder: "Rekeninghouder", provider: "Aanbieder",
        badIBAN: "Controleer het IBAN. De rekening moet in het SEPA-gebied zijn.",
        badMobile: "Controleer het mobiele nummer en de aanbieder.",
        badTaxID: "Controleer het CPF of CNPJ.",
        nextStep: "U bevestigt de betaling in de volgende stap.",
        scan: "Scan deze code met uw bank- of betaalapp.", copy: "Code kopiëren",
        copied: "Gekopieerd", openApp: "App openen", timeLeft: "Resterende tijd",
        onPhone: "Keur de betaling goed op uw telefoon.", otherMethod: "Anders betalen",
        failed: "De betaling is niet gelukt. Probeer het opnieuw of betaal anders.",
        timedOut: "De tijd om te betalen is verstreken. Probeer het opnieuw.",
        submitted: "Betaling ingediend",
        debitTakes: "Het bedrag wordt binnen enkele dagen van uw rekening afgeschreven.",
        creditor: "Incassant-ID", mandateReference: "Kenmerk machtiging",
        playPayer: "De betaler spelen",
        mandate: """
            Door te bevestigen geeft u toestemming aan (A) # om incasso-opdrachten naar uw bank \
            te sturen om een bedrag van uw rekening af te schrijven en (B) uw bank om het bedrag \
            overeenkomstig die opdrachten af te schrijven. Als u het niet eens bent met een \
            afschrijving, kunt u deze laten terugboeken. Neem hiervoor binnen 8 weken na \
            afschrijving contact op met uw bank. Vraag uw bank naar de voorwaarden.
            """,
        unpaid: "Betaling mislukt", save: "Rekening opslaan", saved: "Rekening opgeslagen",
        consent: "Deze machtiging geldt ook voor toekomstige betalingen aan de winkel.",
        needsAddress: "Voor een rekening in dit land is ook uw adres nodig.")

    static let polish = MethodTexts(
        choose: "Metoda płatności", debit: "Polecenie zapłaty SEPA", mobileMoney: "Portfel mobilny",
        holder: "Właściciel rachunku", provider: "Operator",
        badIBAN: "Sprawdź IBAN. Rachunek musi być prowadzony w obszarze SEPA.",
        badMobile: "Sprawdź numer telefonu i operatora.", badTaxID: "Sprawdź numer CPF lub CNPJ.",
        nextStep: "Płatność potwierdzisz w następnym kroku.",
        scan: "Zeskanuj ten kod w aplikacji bankowej lub płatniczej.", copy: "Kopiuj kod",
        copied: "Skopiowano", openApp: "Otwórz aplikację", timeLeft: "Pozostały czas",
        onPhone: "Zatwierdź płatność w telefonie.", otherMethod: "Zapłać inaczej",
        failed: "Płatność się nie powiodła. Spróbuj ponownie lub zapłać inaczej.",
        timedOut: "Czas na płatność minął. Spróbuj ponownie.", submitted: "Płatność zlecona",
        debitTakes: "Twój rachunek zostanie obciążony w ciągu kilku dni.",
        creditor: "Identyfikator wierzyciela", mandateReference: "Numer upoważnienia",
        playPayer: "Symuluj płatnika",
        mandate: """
            Potwierdzając, upoważniasz (A) # do wysyłania do Twojego banku poleceń obciążenia \
            Twojego rachunku oraz (B) swój bank do obciążania rachunku zgodnie z tymi \
            poleceniami. Przysługuje Ci prawo do zwrotu od banku na warunkach zawartej z nim \
            umowy. Zwrotu należy zażądać w ciągu 8 tygodni od dnia obciążenia rachunku.
            """,
        unpaid: "Płatność nieudana", save: "Zapisz rachunek", saved: "Rachunek zapisany",
        consent: "To upoważnienie obejmuje także przyszłe płatności w tym sklepie.",
        needsAddress: "Dla rachunku w tym kraju potrzebny jest także Twój adres.")

    static let turkish = MethodTexts(
        choose: "Ödeme yöntemi", debit: "SEPA otomatik ödeme", mobileMoney: "Mobil para",
        holder: "Hesap sahibi", provider: "Operatör",
        badIBAN: "IBAN’ı kontrol edin. Hesap SEPA bölgesinde olmalıdır.",
        badMobile: "Cep telefonu numarasını ve operatörü kontrol edin.",
        badTaxID: "CPF veya CNPJ numarasını kontrol edin.",
        nextStep: "Ödemeyi sonraki adımda onaylayacaksınız.",
        scan: "Bu kodu banka veya ödeme uygulamanızla tarayın.", copy: "Kodu kopyala",
        copied: "Kopyalandı", openApp: "Uygulamayı aç", timeLeft: "Kalan süre",
        onPhone: "Ödemeyi telefonunuzda onaylayın.", otherMethod: "Başka yöntemle öde",
        failed: "Ödeme gerçekleşmedi. Tekrar deneyin veya başka yöntemle ödeyin.",
        timedOut: "Ödeme süresi doldu. Lütfen tekrar deneyin.", submitted: "Ödeme talimatı alındı",
        debitTakes: "Tutar birkaç gün içinde hesabınızdan çekilecek.", creditor: "Alacaklı kimliği",
        mandateReference: "Talimat referansı", playPayer: "Ödeyeni simüle et",
        mandate: """
            Onaylayarak (A) # adlı alacaklıya, hesabınızın borçlandırılması için bankanıza \
            talimat gönderme ve (B) bankanıza, bu talimatlara göre hesabınızı borçlandırma \
            yetkisi verirsiniz. Bankanızla yaptığınız sözleşmenin koşullarına göre bankanızdan \
            iade alma hakkınız vardır. İade, hesabınızın borçlandırıldığı tarihten itibaren 8 \
            hafta içinde talep edilmelidir.
            """,
        unpaid: "Ödeme başarısız", save: "Hesabı kaydet", saved: "Hesap kaydedildi",
        consent: "Bu talimat mağazaya yapılacak sonraki ödemeleri de kapsar.",
        needsAddress: "Bu ülkedeki bir hesap için adresiniz de gereklidir.")

    static let indonesian = MethodTexts(
        choose: "Metode pembayaran", debit: "Debit langsung SEPA", mobileMoney: "Uang seluler",
        holder: "Pemilik rekening", provider: "Penyedia",
        badIBAN: "Periksa IBAN. Rekening harus berada di wilayah SEPA.",
        badMobile: "Periksa nomor ponsel dan penyedianya.", badTaxID: "Periksa CPF atau CNPJ.",
        nextStep: "Anda akan mengonfirmasi pembayaran di langkah berikutnya.",
        scan: "Pindai kode ini dengan aplikasi bank atau pembayaran Anda.", copy: "Salin kode",
        copied: "Disalin", openApp: "Buka aplikasi", timeLeft: "Sisa waktu",
        onPhone: "Setujui pembayaran di ponsel Anda.", otherMethod: "Bayar dengan cara lain",
        failed: "Pembayaran tidak berhasil. Coba lagi, atau bayar dengan cara lain.",
        timedOut: "Waktu pembayaran telah habis. Silakan coba lagi.",
        submitted: "Pembayaran diajukan",
        debitTakes: "Rekening Anda akan didebit dalam beberapa hari ke depan.",
        creditor: "ID kreditur", mandateReference: "Referensi mandat",
        playPayer: "Simulasikan pembayar",
        mandate: """
            Dengan mengonfirmasi, Anda memberi kuasa kepada (A) # untuk mengirim instruksi \
            pendebitan rekening kepada bank Anda dan (B) bank Anda untuk mendebit rekening sesuai \
            instruksi tersebut. Anda berhak atas pengembalian dana dari bank sesuai syarat dan \
            ketentuan perjanjian Anda dengan bank. Pengembalian dana harus diminta dalam 8 minggu \
            sejak tanggal rekening Anda didebit.
            """,
        unpaid: "Pembayaran gagal", save: "Simpan rekening", saved: "Rekening disimpan",
        consent: "Mandat ini juga berlaku untuk pembayaran mendatang ke toko.",
        needsAddress: "Untuk rekening di negara ini, alamat Anda juga diperlukan.")

    static let swahili = MethodTexts(
        choose: "Njia ya malipo", debit: "Makato ya moja kwa moja ya SEPA",
        mobileMoney: "Pesa kwa simu", holder: "Mwenye akaunti", provider: "Mtoa huduma",
        badIBAN: "Kagua IBAN. Akaunti lazima iwe katika eneo la SEPA.",
        badMobile: "Kagua nambari ya simu na mtoa huduma wake.", badTaxID: "Kagua CPF au CNPJ.",
        nextStep: "Utathibitisha malipo katika hatua inayofuata.",
        scan: "Changanua msimbo huu kwa programu yako ya benki au ya malipo.",
        copy: "Nakili msimbo", copied: "Umenakiliwa", openApp: "Fungua programu",
        timeLeft: "Muda uliosalia", onPhone: "Idhinisha malipo kwenye simu yako.",
        otherMethod: "Lipa kwa njia nyingine",
        failed: "Malipo hayakufanikiwa. Jaribu tena, au lipa kwa njia nyingine.",
        timedOut: "Muda wa kulipa umeisha. Tafadhali jaribu tena.",
        submitted: "Malipo yamewasilishwa",
        debitTakes: "Pesa zitakatwa kwenye akaunti yako ndani ya siku chache.",
        creditor: "Kitambulisho cha mdai", mandateReference: "Kumbukumbu ya idhini",
        playPayer: "Igiza mlipaji",
        mandate: """
            Kwa kuthibitisha, unaidhinisha (A) # kutuma maagizo kwa benki yako ili kukata pesa \
            kwenye akaunti yako na (B) benki yako kukata pesa kulingana na maagizo hayo. Una haki \
            ya kurejeshewa pesa na benki yako kulingana na masharti ya mkataba wako na benki. \
            Marejesho lazima yadaiwe ndani ya wiki 8 kuanzia tarehe ambayo pesa zilikatwa.
            """,
        unpaid: "Malipo yameshindikana", save: "Hifadhi akaunti", saved: "Akaunti imehifadhiwa",
        consent: "Idhini hii inahusu pia malipo ya baadaye kwa duka.",
        needsAddress: "Kwa akaunti ya nchi hii, anwani yako inahitajika pia.")

    static let hindi = MethodTexts(
        choose: "भुगतान का तरीका", debit: "SEPA डायरेक्ट डेबिट", mobileMoney: "मोबाइल मनी",
        holder: "खाताधारक", provider: "सेवा प्रदाता",
        badIBAN: "IBAN जाँचें। खाता SEPA क्षेत्र में होना चाहिए।",
        badMobile: "मोबाइल नंबर और सेवा प्रदाता जाँचें।", badTaxID: "CPF या CNPJ जाँचें।",
        nextStep: "आप अगले चरण में भुगतान की पुष्टि करेंगे।",
        scan: "इस कोड को अपने बैंक या भुगतान ऐप से स्कैन करें।", copy: "कोड कॉपी करें",
        copied: "कॉपी हो गया", openApp: "ऐप खोलें", timeLeft: "बचा हुआ समय",
        onPhone: "अपने फ़ोन पर भुगतान को मंज़ूरी दें।", otherMethod: "दूसरे तरीके से भुगतान करें",
        failed: "भुगतान नहीं हो सका। फिर से कोशिश करें या दूसरा तरीका चुनें।",
        timedOut: "भुगतान का समय समाप्त हो गया। कृपया फिर से कोशिश करें।",
        submitted: "भुगतान का अनुरोध भेजा गया",
        debitTakes: "अगले कुछ दिनों में आपके खाते से राशि काटी जाएगी।",
        creditor: "लेनदार की पहचान संख्या", mandateReference: "मैंडेट संदर्भ",
        playPayer: "भुगतानकर्ता बनकर देखें",
        mandate: """
            पुष्टि करके आप (A) # को आपके खाते से राशि काटने के निर्देश आपके बैंक को भेजने और (B) \
            अपने बैंक को उन निर्देशों के अनुसार राशि काटने का अधिकार देते हैं। बैंक के साथ अपने \
            अनुबंध की शर्तों के तहत आपको बैंक से रिफ़ंड पाने का अधिकार है। रिफ़ंड का दावा राशि \
            कटने की तारीख से 8 सप्ताह के भीतर करना होगा।
            """,
        unpaid: "भुगतान विफल रहा", save: "खाता सहेजें", saved: "खाता सहेजा गया",
        consent: "यह मैंडेट दुकान को आगे होने वाले भुगतानों पर भी लागू है।",
        needsAddress: "इस देश के खाते के लिए आपका पता भी ज़रूरी है।")

    static let japanese = MethodTexts(
        choose: "お支払い方法", debit: "SEPA口座振替", mobileMoney: "モバイルマネー",
        holder: "口座名義人", provider: "事業者",
        badIBAN: "IBANをご確認ください。SEPA圏内の口座が必要です。",
        badMobile: "携帯電話番号と事業者をご確認ください。",
        badTaxID: "CPFまたはCNPJをご確認ください。", nextStep: "次の画面でお支払いを確定します。",
        scan: "銀行アプリまたは決済アプリでこのコードを読み取ってください。",
        copy: "コードをコピー", copied: "コピーしました", openApp: "アプリを開く",
        timeLeft: "残り時間", onPhone: "携帯電話でお支払いを承認してください。",
        otherMethod: "別の方法で支払う",
        failed: "お支払いできませんでした。再度試すか、別の方法をお選びください。",
        timedOut: "お支払いの期限が過ぎました。もう一度お試しください。",
        submitted: "お支払いを受け付けました", debitTakes: "数日以内に口座から引き落とされます。",
        creditor: "債権者ID", mandateReference: "振替委任番号", playPayer: "支払人として試す",
        mandate: """
            確定すると、(A) #がお客様の銀行に口座引き落としを指示すること、および(B) 銀行がその指\
            示に従って引き落としを行うことを承認したことになります。お客様には、銀行との契約条件に\
            基づき返金を受ける権利があります。返金は、引き落とし日から8週間以内に請求する必要があ\
            ります。
            """,
        unpaid: "お支払いに失敗しました", save: "口座を登録", saved: "口座を登録しました",
        consent: "この承認は、ショップへの今後のお支払いにも適用されます。",
        needsAddress: "この国の口座には、ご住所の入力も必要です。")

    static let chinese = MethodTexts(
        choose: "付款方式", debit: "SEPA 直接借记", mobileMoney: "移动钱包", holder: "账户持有人",
        provider: "运营商", badIBAN: "请检查 IBAN。账户须在 SEPA 区域内。",
        badMobile: "请检查手机号码和运营商。", badTaxID: "请检查 CPF 或 CNPJ。",
        nextStep: "您将在下一步确认付款。", scan: "请用银行或支付应用扫描此二维码。",
        copy: "复制代码", copied: "已复制", openApp: "打开应用", timeLeft: "剩余时间",
        onPhone: "请在手机上确认付款。", otherMethod: "使用其他付款方式",
        failed: "付款未成功。请重试或使用其他付款方式。", timedOut: "付款已超时，请重试。",
        submitted: "付款已提交", debitTakes: "款项将在几天内从您的账户扣除。",
        creditor: "收款人识别码", mandateReference: "授权编号", playPayer: "模拟付款人",
        mandate: """
            确认即表示您授权 (A) # 向您的银行发出扣款指示，并授权 (B) 您的银行按照该指示从您的账户\
            扣款。您有权根据与银行所订协议的条款向银行申请退款。退款须在扣款之日起 8 周内申请。
            """,
        unpaid: "付款失败", save: "保存账户", saved: "账户已保存",
        consent: "此授权也适用于今后向该商家的付款。",
        needsAddress: "使用该国家或地区的账户还需填写地址。")

    static let arabic = MethodTexts(
        choose: "طريقة الدفع",
        debit: "خصم مباشر SEPA",
        mobileMoney: "محفظة الهاتف",
        holder: "صاحب الحساب",
        provider: "مزوّد الخدمة",
        badIBAN: "تحقق من رقم IBAN. يجب أن يكون الحساب في منطقة SEPA.",
        badMobile: "تحقق من رقم الهاتف ومزوّد الخدمة.",
        badTaxID: "تحقق من رقم CPF أو CNPJ.",
        nextStep: "ستؤكد الدفع في الخطوة التالية.",
        scan: "امسح هذا الرمز بتطبيق البنك أو تطبيق الدفع.",
        copy: "نسخ الرمز",
        copied: "تم النسخ",
        openApp: "فتح التطبيق",
        timeLeft: "الوقت المتبقي",
        onPhone: "وافق على الدفع من هاتفك.",
        otherMethod: "الدفع بطريقة أخرى",
        failed: "لم يتم الدفع. حاول مرة أخرى أو ادفع بطريقة أخرى.",
        timedOut: "انتهت مهلة الدفع. يُرجى المحاولة مرة أخرى.",
        submitted: "تم إرسال طلب الدفع",
        debitTakes: "سيُخصم المبلغ من حسابك خلال الأيام القادمة.",
        creditor: "معرّف الدائن",
        mandateReference: "مرجع التفويض",
        playPayer: "محاكاة الدافع",
        mandate: """
            بتأكيدك، فإنك تفوّض (أ) # بإرسال تعليمات إلى بنكك للخصم من حسابك، و(ب) بنكك بالخصم من \
            حسابك وفقًا لتلك التعليمات. يحق لك استرداد المبلغ من بنكك وفق شروط اتفاقك معه. يجب \
            طلب الاسترداد خلال 8 أسابيع من تاريخ الخصم من حسابك.
            """,
        unpaid: "فشل الدفع",
        save: "حفظ الحساب",
        saved: "تم حفظ الحساب",
        consent: "يشمل هذا التفويض أيضًا المدفوعات المستقبلية للمتجر.",
        needsAddress: "للحسابات في هذا البلد، يلزم إدخال عنوانك أيضًا.")

    static let hebrew = MethodTexts(
        choose: "אמצעי תשלום",
        debit: "חיוב חשבון SEPA",
        mobileMoney: "ארנק סלולרי",
        holder: "שם בעל החשבון",
        provider: "ספק",
        badIBAN: "יש לבדוק את ה־IBAN. החשבון חייב להיות באזור SEPA.",
        badMobile: "יש לבדוק את מספר הנייד ואת הספק.",
        badTaxID: "יש לבדוק את מספר ה־CPF או ה־CNPJ.",
        nextStep: "את התשלום מאשרים בשלב הבא.",
        scan: "יש לסרוק את הקוד באפליקציית הבנק או התשלומים.",
        copy: "העתקת הקוד",
        copied: "הועתק",
        openApp: "פתיחת האפליקציה",
        timeLeft: "הזמן שנותר",
        onPhone: "יש לאשר את התשלום בטלפון.",
        otherMethod: "תשלום בדרך אחרת",
        failed: "התשלום לא בוצע. אפשר לנסות שוב או לשלם בדרך אחרת.",
        timedOut: "הזמן לתשלום הסתיים. יש לנסות שוב.",
        submitted: "בקשת התשלום נשלחה",
        debitTakes: "החשבון יחויב בימים הקרובים.",
        creditor: "מזהה המוטב",
        mandateReference: "אסמכתת ההרשאה",
        playPayer: "הדמיית המשלם",
        mandate: """
            אישור זה מסמיך (א) את # לשלוח לבנק שלך הוראות לחיוב חשבונך, ו(ב) את הבנק שלך לחייב את \
            חשבונך לפי הוראות אלה. עומדת לך הזכות להחזר מהבנק לפי תנאי ההסכם שלך איתו. יש לדרוש \
            את ההחזר בתוך 8 שבועות מיום חיוב החשבון.
            """,
        unpaid: "התשלום נכשל",
        save: "שמירת החשבון",
        saved: "החשבון נשמר",
        consent: "הרשאה זו חלה גם על תשלומים עתידיים לחנות.",
        needsAddress: "לחשבון במדינה זו נדרשת גם הכתובת שלך.")
}
