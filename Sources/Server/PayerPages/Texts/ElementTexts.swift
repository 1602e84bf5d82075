/// The words of the script's frames that `PageTexts` lacks.
struct ElementTexts {
    /// Stands in the place of the card's fields where the card is entered at the processor.
    let nextPage: String
    /// Of the button beside a saved card, and of the dialog's.
    let remove, close: String

    init(_ locale: PageLocale) {
        (nextPage, remove, close) = Self.all[String(locale.tag.prefix(2))] ?? Self.english
    }

    private static let english = ("You will enter your card on the next page.", "Remove", "Close")

    private static let all = [
        "de": ("Ihre Karte geben Sie auf der nächsten Seite ein.", "Entfernen", "Schließen"),
        "fr": ("Vous saisirez votre carte à la page suivante.", "Supprimer", "Fermer"),
        "es": ("Introducirá su tarjeta en la página siguiente.", "Eliminar", "Cerrar"),
        "it": ("Inserirai la carta nella pagina successiva.", "Rimuovi", "Chiudi"),
        "pt": ("Os dados do cartão serão pedidos na próxima página.", "Remover", "Fechar"),
        "nl": ("U voert uw kaart in op de volgende pagina.", "Verwijderen", "Sluiten"),
        "pl": ("Dane karty podasz na następnej stronie.", "Usuń", "Zamknij"),
        "ja": ("カード情報は次のページで入力します。", "削除", "閉じる"),
        "zh": ("您将在下一页输入银行卡信息。", "移除", "关闭"),
        "ar": ("ستُدخل بيانات بطاقتك في الصفحة التالية.", "إزالة", "إغلاق"),
        "he": ("את פרטי הכרטיס מזינים בעמוד הבא.", "הסרה", "סגירה"),
        "hi": ("आप अगले पेज पर अपना कार्ड दर्ज करेंगे।", "हटाएँ", "बंद करें"),
        "sw": ("Utaweka kadi yako kwenye ukurasa unaofuata.", "Ondoa", "Funga"),
        "id": ("Anda akan memasukkan kartu di halaman berikutnya.", "Hapus", "Tutup"),
        "tr": ("Kartınızı sonraki sayfada gireceksiniz.", "Kaldır", "Kapat"),
    ]
}
