extension BillingTexts {
    static let swahili = BillingTexts(
        invoice: "Ankara", billTo: "Mlipaji", item: "Maelezo", quantity: "Idadi", amount: "Kiasi",
        amountDue: "Kiasi kinachodaiwa", taxable: "Kiasi kinachotozwa kodi: #",
        taxExempt: "Imesamehewa kodi", reverseCharge: "Kodi inalipwa na mpokeaji.",
        open: "Haijalipwa", paid: "Imelipwa", void: "Imebatilishwa",
        notPayable: "Ankara hii haiwezi kulipwa hapa",
        held: "Huenda ankara hii imeshalipwa. Angalia taarifa ya akaunti yako kabla ya kulipa.",
        keepCard: "Hifadhi kadi hii na uitumie kwa malipo yajayo",
        title: "Malipo", subscriptions: "Usajili", noSubscriptions: "Huna usajili wowote.",
        invoices: "Ankara", older: "Ankara za zamani", details: "Maelezo ya malipo", edit: "Hariri",
        save: "Hifadhi", saved: "Mabadiliko yako yamehifadhiwa.",
        impossible: "Mabadiliko haya hayawezekani. Tafadhali wasiliana na duka.",
        renews: "Utasasishwa tarehe #", ends: "Utaisha tarehe #",
        trialEnds: "Jaribio litaisha tarehe #", endsNow: "Utaisha mara moja.",
        overdue: "Malipo yamechelewa", paused: "Umesitishwa", change: "Badilisha mpango",
        current: "Wa sasa", confirmChange: "Thibitisha mabadiliko",
        nextInvoice: "Ankara ijayo, tarehe #", cancel: "Ghairi usajili", resume: "Endeleza usajili",
        why: "Kwa nini unaondoka?", comment: "Maoni", terms: "Masharti", privacy: "Faragha",
        reasons: [
            "Ni ghali mno", "Vipengele vinakosekana", "Ninatumia huduma nyingine",
            "Siitumii vya kutosha", "Huduma kwa wateja haikuridhisha", "Ni vigumu kutumia",
            "Ubora haukuridhisha", "Sababu nyingine",
        ])
}
