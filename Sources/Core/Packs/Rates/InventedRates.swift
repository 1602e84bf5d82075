public import Payments
import Primitives

/// The rates of test mode while no pack is installed: invented, round numbers.
public enum InventedRates {
    /// Of about the real size, so that they also show a misplaced point in a first pack.
    package static let realistic = RateTable(
        """
        aed=4 aud=1.6 bhd=0.4 brl=6 cad=1.6 chf=0.9 cny=8 czk=25 dkk=7.5 egp=60 gbp=0.8 ghs=12 \
        hkd=9 huf=400 idr=20000 ils=4 inr=100 isk=150 jod=0.8 jpy=180 kes=150 krw=1700 kwd=0.4 \
        mxn=20 myr=5 ngn=1600 nok=11 nzd=2 omr=0.4 php=70 pln=4 ron=5 sar=4 sek=11 sgd=1.5 thb=40 \
        try=50 tzs=3000 ugx=4000 usd=1.25 vnd=30000 xaf=650 xof=650 zar=20
        """.split(separator: " ").compactMap { try? RateFile.rate(typed: String($0), on: day) })

    /// Any other currency has 100 for a euro.
    public static let table = RateTable(
        Currency.all.compactMap { EuroRate($0, millionths: 100 * EuroRate.one, on: day) }
            + realistic.rates)

    private static let day = CivilDay(Timestamp(milliseconds: 0))
}
