/// The page's words for addresses, phones, custom fields and orders of zero, in one language.
struct QuestionTexts: Sendable {
    let shipping, billing, sameAddress: String
    let name, country, line1, line2, city, state, postalCode, phone: String
    let optional, choose, badEntry, badPhone, changed: String
    /// Heading, button and result of an order of zero.
    let freeHeading, order, ordered: String
    let countries: CountryNames

    static let english = QuestionTexts(
        shipping: "Shipping address", billing: "Billing address",
        sameAddress: "Same as the shipping address", name: "Full name",
        country: "Country or region", line1: "Address", line2: "Address, second line",
        city: "City", state: "State or province", postalCode: "Postal code",
        phone: "Phone number", optional: "optional", choose: "Choose…",
        badEntry: "Fill in this field, or check your entry.",
        badPhone: "Enter the number with its country code, like +44 20 7946 0000.",
        changed: "The order has changed, and you were not charged. Please check it again.",
        freeHeading: "Your details", order: "Complete order", ordered: "Order complete",
        countries: .english)

    static let german = QuestionTexts(
        shipping: "Lieferadresse", billing: "Rechnungsadresse",
        sameAddress: "Wie die Lieferadresse", name: "Vollständiger Name",
        country: "Land oder Region", line1: "Straße und Hausnummer", line2: "Adresszusatz",
        city: "Ort", state: "Bundesland oder Provinz", postalCode: "Postleitzahl",
        phone: "Telefonnummer", optional: "optional", choose: "Auswählen …",
        badEntry: "Füllen Sie dieses Feld aus oder prüfen Sie Ihre Eingabe.",
        badPhone: "Geben Sie die Nummer mit Ländervorwahl ein, etwa +49 30 23125000.",
        changed: "Die Bestellung wurde geändert. Es wurde nichts abgebucht. Bitte prüfen Sie sie.",
        freeHeading: "Ihre Angaben", order: "Bestellung abschließen",
        ordered: "Bestellung abgeschlossen", countries: .german)

    static let french = QuestionTexts(
        shipping: "Adresse de livraison", billing: "Adresse de facturation",
        sameAddress: "Identique à l’adresse de livraison", name: "Nom complet",
        country: "Pays ou région", line1: "Adresse", line2: "Complément d’adresse",
        city: "Ville", state: "État ou province", postalCode: "Code postal",
        phone: "Numéro de téléphone", optional: "facultatif", choose: "Choisir…",
        badEntry: "Remplissez ce champ ou vérifiez votre saisie.",
        badPhone: "Saisissez le numéro avec l’indicatif du pays, par exemple +33 1 99 00 00 00.",
        changed: "La commande a changé et vous n’avez pas été débité. Veuillez la vérifier.",
        freeHeading: "Vos coordonnées", order: "Valider la commande",
        ordered: "Commande validée", countries: .french)

    static let spanish = QuestionTexts(
        shipping: "Dirección de envío", billing: "Dirección de facturación",
        sameAddress: "Igual que la dirección de envío", name: "Nombre completo",
        country: "País o región", line1: "Dirección", line2: "Dirección, segunda línea",
        city: "Ciudad", state: "Estado o provincia", postalCode: "Código postal",
        phone: "Número de teléfono", optional: "opcional", choose: "Elegir…",
        badEntry: "Rellena este campo o revisa lo que has escrito.",
        badPhone: "Escribe el número con el prefijo del país, como +34 910 000 000.",
        changed: "El pedido ha cambiado y no se te ha cobrado. Revísalo de nuevo.",
        freeHeading: "Tus datos", order: "Completar el pedido", ordered: "Pedido completado",
        countries: .spanish)

    static let italian = QuestionTexts(
        shipping: "Indirizzo di spedizione", billing: "Indirizzo di fatturazione",
        sameAddress: "Uguale all’indirizzo di spedizione", name: "Nome e cognome",
        country: "Paese o regione", line1: "Indirizzo", line2: "Indirizzo, seconda riga",
        city: "Città", state: "Stato o provincia", postalCode: "Codice postale",
        phone: "Numero di telefono", optional: "facoltativo", choose: "Scegli…",
        badEntry: "Compila questo campo o controlla i dati inseriti.",
        badPhone: "Inserisci il numero con il prefisso internazionale, come +39 02 0000 0000.",
        changed: "L’ordine è cambiato e non c’è stato alcun addebito. Controllalo di nuovo.",
        freeHeading: "I tuoi dati", order: "Completa l’ordine", ordered: "Ordine completato",
        countries: .italian)

    static let portuguese = QuestionTexts(
        shipping: "Endereço de entrega", billing: "Endereço de cobrança",
        sameAddress: "Igual ao endereço de entrega", name: "Nome completo",
        country: "País ou região", line1: "Endereço", line2: "Complemento", city: "Cidade",
        state: "Estado ou província", postalCode: "Código postal", phone: "Número de telefone",
        optional: "opcional", choose: "Escolher…",
        badEntry: "Preencha este campo ou verifique o que digitou.",
        badPhone: "Digite o número com o código do país, como +55 11 0000 0000.",
        changed: "O pedido mudou e nada foi cobrado. Verifique-o novamente.",
        freeHeading: "Seus dados", order: "Concluir o pedido", ordered: "Pedido concluído",
        countries: .portuguese)

    static let dutch = QuestionTexts(
        shipping: "Verzendadres", billing: "Factuuradres",
        sameAddress: "Hetzelfde als het verzendadres", name: "Volledige naam",
        country: "Land of regio", line1: "Straat en huisnummer", line2: "Adresregel 2",
        city: "Plaats", state: "Staat of provincie", postalCode: "Postcode",
        phone: "Telefoonnummer", optional: "optioneel", choose: "Kies…",
        badEntry: "Vul dit veld in of controleer je invoer.",
        badPhone: "Voer het nummer in met landcode, zoals +31 20 000 0000.",
        changed: "De bestelling is gewijzigd en er is niets afgeschreven. Controleer deze opnieuw.",
        freeHeading: "Je gegevens", order: "Bestelling afronden", ordered: "Bestelling afgerond",
        countries: .dutch)

    static let polish = QuestionTexts(
        shipping: "Adres dostawy", billing: "Adres rozliczeniowy",
        sameAddress: "Taki sam jak adres dostawy", name: "Imię i nazwisko",
        country: "Kraj lub region", line1: "Ulica i numer", line2: "Adres, drugi wiersz",
        city: "Miejscowość", state: "Stan lub województwo", postalCode: "Kod pocztowy",
        phone: "Numer telefonu", optional: "opcjonalnie", choose: "Wybierz…",
        badEntry: "Wypełnij to pole lub sprawdź wpisane dane.",
        badPhone: "Wpisz numer z kodem kraju, np. +48 22 000 00 00.",
        changed: "Zamówienie się zmieniło i nie pobrano opłaty. Sprawdź je ponownie.",
        freeHeading: "Twoje dane", order: "Złóż zamówienie", ordered: "Zamówienie złożone",
        countries: .polish)

    static let japanese = QuestionTexts(
        shipping: "配送先住所", billing: "請求先住所", sameAddress: "配送先住所と同じ",
        name: "氏名", country: "国または地域", line1: "住所",
        line2: "建物名・部屋番号", city: "市区町村", state: "都道府県・州",
        postalCode: "郵便番号", phone: "電話番号", optional: "任意",
        choose: "選択してください", badEntry: "この項目を入力するか、内容をご確認ください。",
        badPhone: "国番号を付けて入力してください（例: +81 3 0000 0000）。",
        changed: "注文内容が変更されました。請求は行われていません。もう一度ご確認ください。",
        freeHeading: "お客様情報", order: "注文を確定する", ordered: "注文が完了しました",
        countries: .japanese)

    static let chinese = QuestionTexts(
        shipping: "收货地址", billing: "账单地址", sameAddress: "与收货地址相同",
        name: "姓名", country: "国家或地区", line1: "地址", line2: "地址第二行",
        city: "城市", state: "省或州", postalCode: "邮政编码", phone: "电话号码",
        optional: "选填", choose: "请选择", badEntry: "请填写此项，或检查输入的内容。",
        badPhone: "请输入带国家代码的号码，例如 +86 10 0000 0000。",
        changed: "订单已更改，尚未扣款。请重新核对。", freeHeading: "您的信息",
        order: "提交订单", ordered: "订单已完成", countries: .chinese)

    static let arabic = QuestionTexts(
        shipping: "عنوان الشحن",
        billing: "عنوان الفوترة",
        sameAddress: "مطابق لعنوان الشحن",
        name: "الاسم الكامل",
        country: "البلد أو المنطقة",
        line1: "العنوان",
        line2: "العنوان، السطر الثاني",
        city: "المدينة",
        state: "الولاية أو المحافظة",
        postalCode: "الرمز البريدي",
        phone: "رقم الهاتف",
        optional: "اختياري",
        choose: "اختر…",
        badEntry: "املأ هذا الحقل أو تحقق مما أدخلته.",
        badPhone: "أدخل الرقم مع رمز البلد، مبتدئًا بعلامة +.",
        changed: "تغيّر الطلب ولم يُخصم أي مبلغ. يرجى مراجعته مرة أخرى.",
        freeHeading: "بياناتك",
        order: "إتمام الطلب",
        ordered: "اكتمل الطلب",
        countries: .arabic)

    static let hebrew = QuestionTexts(
        shipping: "כתובת למשלוח",
        billing: "כתובת לחיוב",
        sameAddress: "זהה לכתובת למשלוח",
        name: "שם מלא",
        country: "מדינה או אזור",
        line1: "כתובת",
        line2: "כתובת, שורה שנייה",
        city: "עיר",
        state: "מחוז",
        postalCode: "מיקוד",
        phone: "מספר טלפון",
        optional: "לא חובה",
        choose: "בחירה…",
        badEntry: "יש למלא שדה זה או לבדוק את מה שהוזן.",
        badPhone: "יש להזין את המספר עם קידומת המדינה, החל בסימן +.",
        changed: "ההזמנה השתנתה ולא בוצע חיוב. יש לבדוק אותה שוב.",
        freeHeading: "הפרטים שלך",
        order: "השלמת ההזמנה",
        ordered: "ההזמנה הושלמה",
        countries: .hebrew)

    static let hindi = QuestionTexts(
        shipping: "डिलीवरी का पता", billing: "बिलिंग का पता", sameAddress: "डिलीवरी के पते के समान",
        name: "पूरा नाम", country: "देश या क्षेत्र", line1: "पता", line2: "पता, दूसरी पंक्ति",
        city: "शहर", state: "राज्य या प्रांत", postalCode: "पिन कोड", phone: "फ़ोन नंबर",
        optional: "वैकल्पिक", choose: "चुनें…", badEntry: "यह फ़ील्ड भरें या अपनी जानकारी जाँचें।",
        badPhone: "नंबर देश के कोड के साथ डालें, जैसे शुरुआत में +91।",
        changed: "ऑर्डर बदल गया है और कोई राशि नहीं कटी। कृपया इसे फिर से जाँचें।",
        freeHeading: "आपकी जानकारी", order: "ऑर्डर पूरा करें", ordered: "ऑर्डर पूरा हुआ",
        countries: .hindi)

    static let swahili = QuestionTexts(
        shipping: "Anwani ya kupokelea", billing: "Anwani ya bili",
        sameAddress: "Sawa na anwani ya kupokelea", name: "Jina kamili", country: "Nchi au eneo",
        line1: "Anwani", line2: "Anwani, mstari wa pili", city: "Mji", state: "Jimbo au mkoa",
        postalCode: "Msimbo wa posta", phone: "Nambari ya simu", optional: "si lazima",
        choose: "Chagua…", badEntry: "Jaza sehemu hii, au kagua ulichoandika.",
        badPhone: "Weka nambari ukianza na msimbo wa nchi, kama +254.",
        changed: "Agizo limebadilika, na hukutozwa. Tafadhali likague tena.",
        freeHeading: "Maelezo yako", order: "Kamilisha agizo", ordered: "Agizo limekamilika",
        countries: .swahili)

    static let indonesian = QuestionTexts(
        shipping: "Alamat pengiriman", billing: "Alamat penagihan",
        sameAddress: "Sama dengan alamat pengiriman", name: "Nama lengkap",
        country: "Negara atau wilayah", line1: "Alamat", line2: "Alamat, baris kedua", city: "Kota",
        state: "Provinsi atau negara bagian", postalCode: "Kode pos", phone: "Nomor telepon",
        optional: "opsional", choose: "Pilih…", badEntry: "Isi kolom ini, atau periksa isian Anda.",
        badPhone: "Masukkan nomor dengan diawali kode negara, seperti +62.",
        changed: "Pesanan telah berubah, dan Anda tidak ditagih. Silakan periksa kembali.",
        freeHeading: "Data Anda", order: "Selesaikan pesanan", ordered: "Pesanan selesai",
        countries: .indonesian)

    static let turkish = QuestionTexts(
        shipping: "Teslimat adresi", billing: "Fatura adresi",
        sameAddress: "Teslimat adresiyle aynı", name: "Ad soyad", country: "Ülke veya bölge",
        line1: "Adres", line2: "Adres, ikinci satır", city: "Şehir", state: "İl veya eyalet",
        postalCode: "Posta kodu", phone: "Telefon numarası", optional: "isteğe bağlı",
        choose: "Seçin…", badEntry: "Bu alanı doldurun veya girdiğiniz bilgiyi kontrol edin.",
        badPhone: "Numarayı +90 gibi bir ülke koduyla başlayarak girin.",
        changed: "Sipariş değişti ve sizden ücret alınmadı. Lütfen yeniden kontrol edin.",
        freeHeading: "Bilgileriniz", order: "Siparişi tamamla", ordered: "Sipariş tamamlandı",
        countries: .turkish)
}
