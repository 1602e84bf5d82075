extension BillingTexts {
    static let turkish = BillingTexts(
        invoice: "Fatura", billTo: "Alıcı", item: "Açıklama", quantity: "Adet", amount: "Tutar",
        amountDue: "Ödenecek tutar", taxable: "Matrah: #", taxExempt: "Vergiden muaf",
        reverseCharge: "Vergi, alıcı tarafından beyan edilir.", open: "Açık", paid: "Ödendi",
        void: "İptal edildi", notPayable: "Bu fatura burada ödenemez",
        held: "Bu fatura zaten ödenmiş olabilir. Ödemeden önce ekstrenizi kontrol edin.",
        keepCard: "Bu kartı kaydet ve sonraki ödemelerde kullan",
        title: "Faturalandırma", subscriptions: "Abonelikler", noSubscriptions: "Aboneliğiniz yok.",
        invoices: "Faturalar", older: "Eski faturalar", details: "Fatura bilgileri",
        edit: "Düzenle", save: "Kaydet", saved: "Değişikliğiniz kaydedildi.",
        impossible: "Bu değişiklik yapılamıyor. Lütfen mağazayla iletişime geçin.",
        renews: "# tarihinde yenilenir", ends: "# tarihinde sona erer",
        trialEnds: "Deneme # tarihinde sona erer", endsNow: "Hemen sona erer.",
        overdue: "Ödeme gecikti", paused: "Duraklatıldı", change: "Planı değiştir",
        current: "Mevcut", confirmChange: "Değişikliği onayla", nextInvoice: "Sonraki fatura: #",
        cancel: "Aboneliği iptal et", resume: "Aboneliği sürdür", why: "Neden ayrılıyorsunuz?",
        comment: "Yorum", terms: "Koşullar", privacy: "Gizlilik",
        reasons: [
            "Çok pahalı", "Özellikler eksik", "Başka bir hizmet kullanıyorum",
            "Yeterince kullanmıyorum", "Müşteri hizmetleri yetersizdi", "Kullanımı çok zor",
            "Kalite yetersizdi", "Başka bir neden",
        ])

    static let japanese = BillingTexts(
        invoice: "請求書", billTo: "請求先", item: "内容", quantity: "数量", amount: "金額", amountDue: "ご請求額",
        taxable: "課税対象額: #", taxExempt: "非課税", reverseCharge: "リバースチャージ方式の対象です。", open: "未払い",
        paid: "支払い済み", void: "無効", notPayable: "この請求書はここではお支払いいただけません",
        held: "お支払い済みの可能性があります。先に利用明細をご確認ください。",
        keepCard: "このカードを保存して今後のお支払いに使用する",
        title: "ご請求", subscriptions: "サブスクリプション",
        noSubscriptions: "ご契約はありません。", invoices: "請求書", older: "以前の請求書", details: "請求先情報",
        edit: "編集", save: "保存", saved: "変更を保存しました。", impossible: "この変更はできません。ショップにお問い合わせください。",
        renews: "# に更新", ends: "# に終了", trialEnds: "トライアルは # に終了", endsNow: "直ちに終了します。",
        overdue: "お支払い期限超過", paused: "一時停止中", change: "プランを変更", current: "現在",
        confirmChange: "変更を確定", nextInvoice: "次回のご請求（#）", cancel: "解約する", resume: "契約を継続する",
        why: "解約の理由をお聞かせください", comment: "コメント", terms: "利用規約", privacy: "プライバシー",
        reasons: [
            "料金が高い", "機能が足りない", "他のサービスを使う", "あまり使っていない", "サポートに不満がある", "使い方が難しい", "品質に不満がある",
            "その他",
        ])

    static let chinese = BillingTexts(
        invoice: "账单", billTo: "付款方", item: "说明", quantity: "数量", amount: "金额", amountDue: "应付金额",
        taxable: "计税金额：#", taxExempt: "免税", reverseCharge: "反向征税：税款由购买方缴纳。", open: "待支付",
        paid: "已支付", void: "已作废", notPayable: "此账单无法在此支付", held: "此账单可能已支付。付款前请先核对对账单。",
        keepCard: "保存此卡并用于今后的付款",
        title: "账单管理", subscriptions: "订阅", noSubscriptions: "您没有订阅。", invoices: "账单",
        older: "更早的账单", details: "账单信息", edit: "编辑", save: "保存", saved: "更改已保存。",
        impossible: "无法进行此更改，请联系商家。", renews: "将于 # 续订", ends: "将于 # 结束", trialEnds: "试用将于 # 结束",
        endsNow: "订阅将立即结束。", overdue: "付款已逾期", paused: "已暂停", change: "更改方案", current: "当前",
        confirmChange: "确认更改", nextInvoice: "下一张账单（#）", cancel: "取消订阅", resume: "恢复订阅",
        why: "您为什么取消？", comment: "备注", terms: "条款", privacy: "隐私",
        reasons: ["价格太高", "缺少功能", "改用其他服务", "使用不多", "对客服不满意", "太难使用", "对质量不满意", "其他原因"])

    static let arabic = BillingTexts(
        invoice: "فاتورة", billTo: "الفاتورة إلى", item: "الوصف", quantity: "الكمية",
        amount: "المبلغ", amountDue: "المبلغ المستحق", taxable: "المبلغ الخاضع للضريبة: #",
        taxExempt: "معفى من الضريبة", reverseCharge: "احتساب عكسي: الضريبة على المستلم.",
        open: "مستحقة", paid: "مدفوعة", void: "ملغاة", notPayable: "لا يمكن دفع هذه الفاتورة هنا",
        held: "ربما دُفعت هذه الفاتورة. راجع كشف حسابك قبل الدفع.",
        keepCard: "حفظ هذه البطاقة واستخدامها للمدفوعات القادمة",
        title: "الفوترة",
        subscriptions: "الاشتراكات", noSubscriptions: "ليس لديك أي اشتراك.", invoices: "الفواتير",
        older: "فواتير أقدم", details: "بيانات الفوترة", edit: "تعديل", save: "حفظ",
        saved: "تم حفظ التغيير.", impossible: "هذا التغيير غير ممكن. يرجى التواصل مع المتجر.",
        renews: "يتجدد في #", ends: "ينتهي في #", trialEnds: "تنتهي التجربة في #",
        endsNow: "ينتهي فورًا.", overdue: "دفعة متأخرة", paused: "متوقف مؤقتًا",
        change: "تغيير الخطة", current: "الحالية", confirmChange: "تأكيد التغيير",
        nextInvoice: "الفاتورة التالية في #", cancel: "إلغاء الاشتراك", resume: "استئناف الاشتراك",
        why: "ما سبب الإلغاء؟", comment: "تعليق", terms: "الشروط", privacy: "الخصوصية",
        reasons: [
            "السعر مرتفع", "تنقصه ميزات", "أستخدم خدمة أخرى", "لا أستخدمه كثيرًا",
            "خدمة العملاء غير مرضية", "صعب الاستخدام", "الجودة غير مرضية", "سبب آخر",
        ])

    static let hebrew = BillingTexts(
        invoice: "חשבונית", billTo: "לכבוד", item: "תיאור", quantity: "כמות", amount: "סכום",
        amountDue: "סכום לתשלום", taxable: "סכום חייב במס: #", taxExempt: "פטור ממס",
        reverseCharge: "חיוב הפוך: המס חל על המקבל.", open: "פתוחה", paid: "שולמה", void: "בוטלה",
        notPayable: "אי אפשר לשלם כאן את החשבונית הזאת",
        held: "ייתכן שהחשבונית כבר שולמה. כדאי לבדוק את דף החשבון קודם.",
        keepCard: "שמירת הכרטיס ושימוש בו לתשלומים הבאים",
        title: "חיובים",
        subscriptions: "מינויים", noSubscriptions: "אין לך מינוי.", invoices: "חשבוניות",
        older: "חשבוניות קודמות", details: "פרטי חיוב", edit: "עריכה", save: "שמירה",
        saved: "השינוי נשמר.", impossible: "השינוי הזה אינו אפשרי. יש לפנות לחנות.",
        renews: "מתחדש בתאריך #", ends: "מסתיים בתאריך #", trialEnds: "הניסיון מסתיים בתאריך #",
        endsNow: "המינוי יסתיים מיד.", overdue: "תשלום בפיגור", paused: "מושהה",
        change: "שינוי מסלול", current: "נוכחי", confirmChange: "אישור השינוי",
        nextInvoice: "החשבונית הבאה, בתאריך #", cancel: "ביטול המינוי", resume: "חידוש המינוי",
        why: "מה סיבת הביטול?", comment: "הערה", terms: "תנאים", privacy: "פרטיות",
        reasons: [
            "יקר מדי", "חסרות תכונות", "עברתי לשירות אחר", "אין מספיק שימוש", "שירות הלקוחות אכזב",
            "מסובך מדי", "האיכות אכזבה", "סיבה אחרת",
        ])

    static let hindi = BillingTexts(
        invoice: "इनवॉइस", billTo: "प्राप्तकर्ता", item: "विवरण", quantity: "मात्रा", amount: "राशि",
        amountDue: "देय राशि", taxable: "कर योग्य राशि: #", taxExempt: "कर मुक्त",
        reverseCharge: "रिवर्स चार्ज: कर प्राप्तकर्ता देगा।", open: "बकाया", paid: "चुकाया गया", void: "रद्द",
        notPayable: "इस इनवॉइस का भुगतान यहाँ नहीं हो सकता",
        held: "हो सकता है इसका भुगतान हो चुका हो। पहले अपना स्टेटमेंट देखें।",
        keepCard: "यह कार्ड सहेजें और आगे के भुगतान इसी से करें",
        title: "बिलिंग", subscriptions: "सदस्यताएँ",
        noSubscriptions: "आपकी कोई सदस्यता नहीं है।", invoices: "इनवॉइस", older: "पुराने इनवॉइस",
        details: "बिलिंग की जानकारी", edit: "बदलें", save: "सहेजें", saved: "आपका बदलाव सहेज लिया गया।",
        impossible: "यह बदलाव संभव नहीं है। कृपया दुकान से संपर्क करें।", renews: "# को नवीनीकरण होगा",
        ends: "# को समाप्त होगी", trialEnds: "ट्रायल # को समाप्त होगा", endsNow: "यह तुरंत समाप्त होगी।",
        overdue: "भुगतान बकाया है", paused: "रुकी हुई", change: "प्लान बदलें", current: "मौजूदा",
        confirmChange: "बदलाव की पुष्टि करें", nextInvoice: "अगला इनवॉइस, # को", cancel: "सदस्यता रद्द करें",
        resume: "सदस्यता जारी रखें", why: "आप क्यों छोड़ रहे हैं?", comment: "टिप्पणी", terms: "शर्तें", privacy: "निजता",
        reasons: [
            "बहुत महँगा है", "सुविधाएँ कम हैं", "दूसरी सेवा ले ली है", "ज़्यादा उपयोग नहीं होता", "ग्राहक सेवा अच्छी नहीं थी",
            "उपयोग करना कठिन है", "गुणवत्ता अच्छी नहीं थी", "कोई और कारण",
        ])

    static let indonesian = BillingTexts(
        invoice: "Faktur", billTo: "Ditagihkan kepada", item: "Deskripsi", quantity: "Kuantitas",
        amount: "Jumlah", amountDue: "Jumlah terutang", taxable: "Dasar pengenaan pajak: #",
        taxExempt: "Bebas pajak", reverseCharge: "Pajak dibayar oleh penerima.",
        open: "Belum dibayar", paid: "Lunas", void: "Dibatalkan",
        notPayable: "Faktur ini tidak dapat dibayar di sini",
        held: "Faktur ini mungkin sudah dibayar. Periksa mutasi rekening Anda sebelum membayar.",
        keepCard: "Simpan kartu ini dan gunakan untuk pembayaran berikutnya",
        title: "Penagihan", subscriptions: "Langganan",
        noSubscriptions: "Anda tidak memiliki langganan.", invoices: "Faktur",
        older: "Faktur sebelumnya", details: "Data penagihan", edit: "Ubah", save: "Simpan",
        saved: "Perubahan Anda telah disimpan.",
        impossible: "Perubahan ini tidak dapat dilakukan. Silakan hubungi toko.",
        renews: "Diperpanjang pada #", ends: "Berakhir pada #",
        trialEnds: "Uji coba berakhir pada #", endsNow: "Langganan langsung berakhir.",
        overdue: "Pembayaran terlambat", paused: "Dijeda", change: "Ubah paket",
        current: "Saat ini", confirmChange: "Konfirmasi perubahan",
        nextInvoice: "Faktur berikutnya, pada #", cancel: "Batalkan langganan",
        resume: "Lanjutkan langganan", why: "Mengapa Anda berhenti?", comment: "Komentar",
        terms: "Ketentuan", privacy: "Privasi",
        reasons: [
            "Terlalu mahal", "Fiturnya kurang", "Saya memakai layanan lain", "Jarang saya pakai",
            "Layanan pelanggan kurang baik", "Terlalu sulit dipakai", "Kualitasnya kurang baik",
            "Alasan lain",
        ])
}
