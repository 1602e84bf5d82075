// The names of the Unicode CLDR in languages of Asia.

extension CountryNames {
    static let japanese = CountryNames(
        """
        IS アイスランド|IE アイルランド|AZ アゼルバイジャン|AC アセンション島|AF アフガニスタン
        US アメリカ合衆国|AE アラブ首長国連邦|DZ アルジェリア|AR アルゼンチン|AW アルバ
        AL アルバニア|AM アルメニア|AI アンギラ|AO アンゴラ|AG アンティグア・バーブーダ|AD アンドラ
        YE イエメン|GB イギリス|IL イスラエル|IT イタリア|IQ イラク|IR イラン|IN インド
        ID インドネシア|WF ウォリス・フツナ|UG ウガンダ|UA ウクライナ|UZ ウズベキスタン
        UY ウルグアイ|EC エクアドル|EG エジプト|EE エストニア|SZ エスワティニ|ET エチオピア
        ER エリトリア|SV エルサルバドル|AU オーストラリア|AT オーストリア|AX オーランド諸島
        OM オマーン|NL オランダ|BQ オランダ領カリブ|GH ガーナ|CV カーボベルデ|GG ガーンジー
        GY ガイアナ|KZ カザフスタン|QA カタール|CA カナダ|GA ガボン|CM カメルーン|GM ガンビア
        KH カンボジア|GN ギニア|GW ギニアビサウ|CY キプロス|CU キューバ|CW キュラソー|GR ギリシャ
        KI キリバス|KG キルギス|GT グアテマラ|GP グアドループ|GU グアム|KW クウェート|CK クック諸島
        GL グリーンランド|CX クリスマス島|GD グレナダ|HR クロアチア|KY ケイマン諸島|KE ケニア
        CI コートジボワール|CC ココス(キーリング)諸島|CR コスタリカ|XK コソボ|KM コモロ
        CO コロンビア|CG コンゴ共和国(ブラザビル)|CD コンゴ民主共和国(キンシャサ)|SA サウジアラビア
        GS サウスジョージア・サウスサンドウィッチ諸島|WS サモア|BL サン・バルテルミー
        MF サン・マルタン|ST サントメ・プリンシペ|ZM ザンビア|PM サンピエール島・ミクロン島
        SM サンマリノ|SL シエラレオネ|DJ ジブチ|GI ジブラルタル|JE ジャージー|JM ジャマイカ
        GE ジョージア|SY シリア|SG シンガポール|SX シント・マールテン|ZW ジンバブエ|CH スイス
        SE スウェーデン|SD スーダン|SJ スバールバル諸島・ヤンマイエン島|ES スペイン|SR スリナム
        LK スリランカ|SK スロバキア|SI スロベニア|SC セーシェル|SN セネガル|RS セルビア
        KN セントクリストファー・ネーヴィス|VC セントビンセント及びグレナディーン諸島
        SH セントヘレナ|LC セントルシア|SO ソマリア|SB ソロモン諸島|TC タークス・カイコス諸島
        TH タイ|TJ タジキスタン|TZ タンザニア|CZ チェコ|TD チャド|TN チュニジア|CL チリ|TV ツバル
        DK デンマーク|DE ドイツ|TG トーゴ|TK トケラウ|DO ドミニカ共和国|DM ドミニカ国
        TA トリスタン・ダ・クーニャ|TT トリニダード・トバゴ|TM トルクメニスタン|TR トルコ|TO トンガ
        NG ナイジェリア|NR ナウル|NA ナミビア|NU ニウエ|NI ニカラグア|NE ニジェール
        NC ニューカレドニア|NZ ニュージーランド|NP ネパール|NF ノーフォーク島|NO ノルウェー
        HM ハード島・マクドナルド諸島|BH バーレーン|HT ハイチ|PK パキスタン|VA バチカン市国
        PA パナマ|VU バヌアツ|BS バハマ|PG パプアニューギニア|BM バミューダ|PW パラオ|PY パラグアイ
        BB バルバドス|PS パレスチナ自治区|HU ハンガリー|BD バングラデシュ|PN ピトケアン諸島
        FJ フィジー|PH フィリピン|FI フィンランド|BT ブータン|BV ブーベ島|PR プエルトリコ
        FO フェロー諸島|FK フォークランド諸島|BR ブラジル|FR フランス|BG ブルガリア
        BF ブルキナファソ|BN ブルネイ|BI ブルンジ|VN ベトナム|BJ ベナン|VE ベネズエラ|BY ベラルーシ
        BZ ベリーズ|PE ペルー|BE ベルギー|PL ポーランド|BA ボスニア・ヘルツェゴビナ|BW ボツワナ
        BO ボリビア|PT ポルトガル|HN ホンジュラス|MH マーシャル諸島|MG マダガスカル|YT マヨット
        MW マラウイ|ML マリ|MT マルタ|MQ マルティニーク|MY マレーシア|IM マン島|FM ミクロネシア連邦
        MM ミャンマー (ビルマ)|MX メキシコ|MU モーリシャス|MR モーリタニア|MZ モザンビーク|MC モナコ
        MV モルディブ|MD モルドバ|MA モロッコ|MN モンゴル|ME モンテネグロ|MS モントセラト
        JO ヨルダン|LA ラオス|LV ラトビア|LT リトアニア|LY リビア|LI リヒテンシュタイン|LR リベリア
        RO ルーマニア|LU ルクセンブルク|RW ルワンダ|LS レソト|LB レバノン|RE レユニオン|RU ロシア
        IO 英領インド洋地域|VG 英領ヴァージン諸島|KR 韓国|UM 合衆国領有小離島|EH 西サハラ
        GQ 赤道ギニア|TW 台湾|CF 中央アフリカ共和国|MO 中華人民共和国マカオ特別行政区
        HK 中華人民共和国香港特別行政区|CN 中国|TL 東ティモール|ZA 南アフリカ|SS 南スーダン|AQ 南極
        JP 日本|GF 仏領ギアナ|PF 仏領ポリネシア|TF 仏領極南諸島|VI 米領ヴァージン諸島|AS 米領サモア
        MK 北マケドニア|MP 北マリアナ諸島|KP 北朝鮮
        """)

    static let chinese = CountryNames(
        """
        AL 阿尔巴尼亚|DZ 阿尔及利亚|AF 阿富汗|AR 阿根廷|AE 阿拉伯联合酋长国|AW 阿鲁巴|OM 阿曼
        AZ 阿塞拜疆|AC 阿森松岛|EG 埃及|ET 埃塞俄比亚|IE 爱尔兰|EE 爱沙尼亚|AD 安道尔|AO 安哥拉
        AI 安圭拉|AG 安提瓜和巴布达|AT 奥地利|AX 奥兰群岛|AU 澳大利亚|BB 巴巴多斯|PG 巴布亚新几内亚
        BS 巴哈马|PK 巴基斯坦|PY 巴拉圭|PS 巴勒斯坦领土|BH 巴林|PA 巴拿马|BR 巴西|BY 白俄罗斯
        BM 百慕大|BG 保加利亚|MP 北马里亚纳群岛|MK 北马其顿|BJ 贝宁|BE 比利时|IS 冰岛|PR 波多黎各
        PL 波兰|BA 波斯尼亚和黑塞哥维那|BO 玻利维亚|BZ 伯利兹|BW 博茨瓦纳|BT 不丹|BF 布基纳法索
        BI 布隆迪|BV 布韦岛|KP 朝鲜|GQ 赤道几内亚|DK 丹麦|DE 德国|TL 东帝汶|TG 多哥
        DO 多米尼加共和国|DM 多米尼克|RU 俄罗斯|EC 厄瓜多尔|ER 厄立特里亚|FR 法国|FO 法罗群岛
        PF 法属波利尼西亚|GF 法属圭亚那|TF 法属南部领地|MF 法属圣马丁|VA 梵蒂冈|PH 菲律宾|FJ 斐济
        FI 芬兰|CV 佛得角|FK 福克兰群岛|GM 冈比亚|CG 刚果（布）|CD 刚果（金）|CO 哥伦比亚
        CR 哥斯达黎加|GD 格林纳达|GL 格陵兰|GE 格鲁吉亚|GG 根西岛|CU 古巴|GP 瓜德罗普|GU 关岛
        GY 圭亚那|KZ 哈萨克斯坦|HT 海地|KR 韩国|NL 荷兰|BQ 荷属加勒比区|SX 荷属圣马丁
        HM 赫德岛和麦克唐纳群岛|ME 黑山|HN 洪都拉斯|KI 基里巴斯|DJ 吉布提|KG 吉尔吉斯斯坦|GN 几内亚
        GW 几内亚比绍|CA 加拿大|GH 加纳|GA 加蓬|KH 柬埔寨|CZ 捷克|ZW 津巴布韦|CM 喀麦隆|QA 卡塔尔
        KY 开曼群岛|CC 科科斯（基林）群岛|KM 科摩罗|XK 科索沃|CI 科特迪瓦|KW 科威特|HR 克罗地亚
        KE 肯尼亚|CK 库克群岛|CW 库拉索|LV 拉脱维亚|LS 莱索托|LA 老挝|LB 黎巴嫩|LT 立陶宛
        LR 利比里亚|LY 利比亚|LI 列支敦士登|RE 留尼汪|LU 卢森堡|RW 卢旺达|RO 罗马尼亚|MG 马达加斯加
        IM 马恩岛|MV 马尔代夫|MT 马耳他|MW 马拉维|MY 马来西亚|ML 马里|MH 马绍尔群岛|MQ 马提尼克
        YT 马约特|MU 毛里求斯|MR 毛里塔尼亚|US 美国|UM 美国本土外小岛屿|AS 美属萨摩亚
        VI 美属维尔京群岛|MN 蒙古|MS 蒙特塞拉特|BD 孟加拉国|PE 秘鲁|FM 密克罗尼西亚|MM 缅甸
        MD 摩尔多瓦|MA 摩洛哥|MC 摩纳哥|MZ 莫桑比克|MX 墨西哥|NA 纳米比亚|ZA 南非|AQ 南极洲
        GS 南乔治亚和南桑威奇群岛|SS 南苏丹|NR 瑙鲁|NI 尼加拉瓜|NP 尼泊尔|NE 尼日尔|NG 尼日利亚
        NU 纽埃|NO 挪威|NF 诺福克岛|PW 帕劳|PN 皮特凯恩群岛|PT 葡萄牙|JP 日本|SE 瑞典|CH 瑞士
        SV 萨尔瓦多|WS 萨摩亚|RS 塞尔维亚|SL 塞拉利昂|SN 塞内加尔|CY 塞浦路斯|SC 塞舌尔
        SA 沙特阿拉伯|BL 圣巴泰勒米|CX 圣诞岛|ST 圣多美和普林西比|SH 圣赫勒拿|KN 圣基茨和尼维斯
        LC 圣卢西亚|SM 圣马力诺|PM 圣皮埃尔和密克隆群岛|VC 圣文森特和格林纳丁斯|LK 斯里兰卡
        SK 斯洛伐克|SI 斯洛文尼亚|SJ 斯瓦尔巴和扬马延|SZ 斯威士兰|SD 苏丹|SR 苏里南|SB 所罗门群岛
        SO 索马里|TJ 塔吉克斯坦|TW 台湾|TH 泰国|TZ 坦桑尼亚|TO 汤加|TC 特克斯和凯科斯群岛
        TA 特里斯坦-达库尼亚群岛|TT 特立尼达和多巴哥|TN 突尼斯|TV 图瓦卢|TR 土耳其|TM 土库曼斯坦
        TK 托克劳|WF 瓦利斯和富图纳|VU 瓦努阿图|GT 危地马拉|VE 委内瑞拉|BN 文莱|UG 乌干达|UA 乌克兰
        UY 乌拉圭|UZ 乌兹别克斯坦|ES 西班牙|EH 西撒哈拉|GR 希腊|SG 新加坡|NC 新喀里多尼亚|NZ 新西兰
        HU 匈牙利|SY 叙利亚|JM 牙买加|AM 亚美尼亚|YE 也门|IQ 伊拉克|IR 伊朗|IL 以色列|IT 意大利
        IN 印度|ID 印度尼西亚|GB 英国|VG 英属维尔京群岛|IO 英属印度洋领地|JO 约旦|VN 越南|ZM 赞比亚
        JE 泽西岛|TD 乍得|GI 直布罗陀|CL 智利|CF 中非共和国|CN 中国|MO 中国澳门特别行政区
        HK 中国香港特别行政区
        """)

    static let arabic = CountryNames(
        """
        IS آيسلندا|ET إثيوبيا|AZ أذربيجان|AM أرمينيا|AW أروبا|ER إريتريا|ES إسبانيا|AU أستراليا
        EE إستونيا|IL إسرائيل|SZ إسواتيني|AF أفغانستان|PS الأراضي الفلسطينية|AR الأرجنتين|JO الأردن
        TF الأقاليم الجنوبية الفرنسية|IO الإقليم البريطاني في المحيط الهندي|EC الإكوادور
        AE الإمارات العربية المتحدة|AL ألبانيا|BH البحرين|BR البرازيل|PT البرتغال|BA البوسنة والهرسك
        CZ التشيك|ME الجبل الأسود|DZ الجزائر|DK الدانمرك|CV الرأس الأخضر|SV السلفادور|SN السنغال
        SD السودان|SE السويد|EH الصحراء الغربية|SO الصومال|CN الصين|IQ العراق|GA الغابون
        VA الفاتيكان|PH الفلبين|CM الكاميرون|CG الكونغو - برازافيل|CD الكونغو - كينشاسا|KW الكويت
        DE ألمانيا|MA المغرب|MX المكسيك|SA المملكة العربية السعودية|GB المملكة المتحدة|NO النرويج
        AT النمسا|NE النيجر|IN الهند|US الولايات المتحدة|JP اليابان|YE اليمن|GR اليونان
        AQ أنتاركتيكا|AG أنتيغوا وبربودا|AD أندورا|ID إندونيسيا|AO أنغولا|AI أنغويلا|UY أورغواي
        UZ أوزبكستان|UG أوغندا|UA أوكرانيا|IR إيران|IE أيرلندا|IT إيطاليا|PG بابوا غينيا الجديدة
        PY باراغواي|PK باكستان|PW بالاو|BB بربادوس|BM برمودا|BN بروناي|BE بلجيكا|BG بلغاريا|BZ بليز
        BD بنغلاديش|PA بنما|BJ بنين|BT بوتان|BW بوتسوانا|PR بورتوريكو|BF بوركينا فاسو|BI بوروندي
        PL بولندا|BO بوليفيا|PF بولينيزيا الفرنسية|PE بيرو|BY بيلاروس|TH تايلاند|TW تايوان
        TM تركمانستان|TR تركيا|TA تريستان دا كونا|TT ترينيداد وتوباغو|TD تشاد|CL تشيلي|TZ تنزانيا
        TG توغو|TV توفالو|TK توكيلاو|TN تونس|TO تونغا|TL تيمور - ليشتي|JM جامايكا|GI جبل طارق
        AX جزر آلاند|BS جزر البهاما|KM جزر القمر|MQ جزر المارتينيك|MV جزر المالديف
        UM جزر الولايات المتحدة النائية|PN جزر بيتكيرن|TC جزر توركس وكايكوس|SB جزر سليمان
        FO جزر فارو|FK جزر فوكلاند|VI جزر فيرجن الأمريكية|VG جزر فيرجن البريطانية|KY جزر كايمان
        CK جزر كوك|CC جزر كوكوس (كيلينغ)|MH جزر مارشال|MP جزر ماريانا الشمالية|WF جزر والس وفوتونا
        AC جزيرة أسينشيون|BV جزيرة بوفيه|CX جزيرة كريسماس|IM جزيرة مان|NF جزيرة نورفولك
        HM جزيرة هيرد وجزر ماكدونالد|CF جمهورية أفريقيا الوسطى|DO جمهورية الدومينيكان
        ZA جنوب أفريقيا|SS جنوب السودان|GE جورجيا|GS جورجيا الجنوبية وجزر ساندويتش الجنوبية
        DJ جيبوتي|JE جيرسي|DM دومينيكا|RW رواندا|RU روسيا|RO رومانيا|RE روينيون|ZM زامبيا
        ZW زيمبابوي|CI ساحل العاج|WS ساموا|AS ساموا الأمريكية|BL سان بارتليمي|PM سان بيير ومكويلون
        MF سان مارتن|SM سان مارينو|VC سانت فنسنت وجزر غرينادين|KN سانت كيتس ونيفيس|LC سانت لوسيا
        SX سانت مارتن|SH سانت هيلينا|ST ساو تومي وبرينسيبي|LK سريلانكا|SJ سفالبارد وجان ماين
        SK سلوفاكيا|SI سلوفينيا|SG سنغافورة|SY سوريا|SR سورينام|CH سويسرا|SL سيراليون|SC سيشل
        RS صربيا|TJ طاجيكستان|OM عُمان|GM غامبيا|GH غانا|GD غرينادا|GL غرينلاند|GT غواتيمالا
        GP غوادلوب|GU غوام|GF غويانا الفرنسية|GY غيانا|GG غيرنزي|GN غينيا|GQ غينيا الاستوائية
        GW غينيا بيساو|VU فانواتو|FR فرنسا|VE فنزويلا|FI فنلندا|VN فيتنام|FJ فيجي|CY قبرص|QA قطر
        KG قيرغيزستان|KZ كازاخستان|NC كاليدونيا الجديدة|HR كرواتيا|KH كمبوديا|CA كندا|CU كوبا
        CW كوراساو|KR كوريا الجنوبية|KP كوريا الشمالية|CR كوستاريكا|XK كوسوفو|CO كولومبيا
        KI كيريباتي|KE كينيا|LV لاتفيا|LA لاوس|LB لبنان|LU لوكسمبورغ|LY ليبيا|LR ليبيريا|LT ليتوانيا
        LI ليختنشتاين|LS ليسوتو|MT مالطا|ML مالي|MY ماليزيا|YT مايوت|MG مدغشقر|EG مصر
        MK مقدونيا الشمالية|MW ملاوي|MO منطقة ماكاو الإدارية الخاصة|MN منغوليا|MR موريتانيا
        MU موريشيوس|MZ موزمبيق|MD مولدوفا|MC موناكو|MS مونتسرات|MM ميانمار (بورما)|FM ميكرونيزيا
        NA ناميبيا|NR ناورو|NP نيبال|NG نيجيريا|NI نيكاراغوا|NZ نيوزيلندا|NU نيوي|HT هايتي
        HN هندوراس|HU هنغاريا|NL هولندا|BQ هولندا الكاريبية|HK هونغ كونغ الصينية (منطقة إدارية خاصة)
        """)

    static let hebrew = CountryNames(
        """
        UG אוגנדה|UZ אוזבקיסטן|AT אוסטריה|AU אוסטרליה|UA אוקראינה|UY אורוגוואי|AZ אזרבייג׳ן
        CX אי חג המולד|AE איחוד האמירויות הערביות|IT איטליה|AX איי אולנד|BS איי בהאמה
        VG איי הבתולה הבריטיים|VI איי הבתולה של ארצות הברית|HM איי הרד ומקדונלד|WF איי ווליס ופוטונה
        TC איי טרקס וקייקוס|MP איי מריאנה הצפוניים|MH איי מרשל|SC איי סיישל|FO איי פארו
        FK איי פוקלנד|PN איי פיטקרן|CK איי קוק|CC איי קוקוס (קילינג)|KY איי קיימן|SB איי שלמה
        ID אינדונזיה|IS איסלנד|IR איראן|IE אירלנד|SV אל סלבדור|AL אלבניה|DZ אלג׳יריה|AI אנגווילה
        AO אנגולה|AD אנדורה|AQ אנטארקטיקה|AG אנטיגואה וברבודה|SZ אסוואטיני|EE אסטוניה|AF אפגניסטן
        EC אקוודור|AR ארגנטינה|AW ארובה|ER אריתריאה|AM ארמניה|US ארצות הברית|ET אתיופיה|BT בהוטן
        BW בוטסואנה|BG בולגריה|BO בוליביה|BA בוסניה והרצגובינה|BI בורונדי|BF בורקינה פאסו|BH בחריין
        BY בלארוס|BE בלגיה|BZ בליז|BD בנגלדש|BJ בנין|BB ברבדוס|BN ברוניי|BR ברזיל|GB בריטניה
        BM ברמודה|GS ג׳ורג׳יה הדרומית ואיי סנדוויץ׳ הדרומיים|DJ ג׳יבוטי|JM ג׳מייקה|JE ג׳רזי
        GE גאורגיה|GH גאנה|GA גבון|GT גואטמלה|GU גואם|GP גוואדלופ|GY גיאנה|GF גיאנה הצרפתית
        GI גיברלטר|GN גינאה|GQ גינאה המשוונית|GW גינאה-ביסאו|GM גמביה|GL גרינלנד|DE גרמניה|GD גרנדה
        GG גרנזי|DM דומיניקה|DK דנמרק|ZA דרום אפריקה|SS דרום סודן|AC האי אסנשן|BV האי בובה
        IM האי מאן|NF האי נורפוק|HT האיטי|MV האיים המלדיביים|UM האיים המרוחקים הקטנים של ארה״ב
        BQ האיים הקריביים ההולנדיים|IN הודו|VA הוותיקן|NL הולנד
        HK הונג קונג (אזור מנהלי מיוחד של סין)|HU הונגריה|HN הונדורס
        IO הטריטוריה הבריטית באוקיינוס ההודי|TF הטריטוריות הדרומיות של צרפת|PH הפיליפינים
        DO הרפובליקה הדומיניקנית|CF הרפובליקה המרכז-אפריקאית|PS השטחים הפלסטיניים|VN וייטנאם
        VU ונואטו|VE ונצואלה|ZW זימבבואה|ZM זמביה|CI חוף השנהב|TJ טג׳יקיסטן|TV טובאלו|TG טוגו
        TO טונגה|TK טוקלאו|TR טורקיה|TM טורקמניסטן|TW טייוואן|TL טימור-לסטה|TZ טנזניה
        TT טרינידד וטובגו|TA טריסטן דה קונה|GR יוון|JP יפן|JO ירדן|IL ישראל|KW כווית|CV כף ורדה
        LA לאוס|LB לבנון|LY לוב|LU לוקסמבורג|LV לטביה|LR ליבריה|LT ליטא|LI ליכטנשטיין|LS לסוטו
        MR מאוריטניה|MU מאוריציוס|YT מאיוט|ML מאלי|MG מדגסקר|MZ מוזמביק|MD מולדובה|MN מונגוליה
        ME מונטנגרו|MS מונסראט|MC מונקו|MM מיאנמר (בורמה)|FM מיקרונזיה|MW מלאווי|MY מלזיה|MT מלטה
        EG מצרים|MO מקאו (אזור מנהלי מיוחד של סין)|MK מקדוניה הצפונית|MX מקסיקו|MA מרוקו|MQ מרטיניק
        NR נאורו|NO נורווגיה|NG ניגריה|NZ ניו זילנד|NU ניווה|NE ניז׳ר|NI ניקרגואה|NA נמיביה|NP נפאל
        ST סאו טומה ופרינסיפה|SJ סבאלברד ויאן מאיין|EH סהרה המערבית|SD סודן|SO סומליה|SY סוריה
        SR סורינאם|SL סיירה לאון|CN סין|SG סינגפור|SI סלובניה|SK סלובקיה|WS סמואה|AS סמואה האמריקנית
        MF סן מרטן|SM סן מרינו|SN סנגל|BL סנט ברתולומיאו|SH סנט הלנה|VC סנט וינסנט והגרנדינים
        LC סנט לוסיה|SX סנט מארטן|PM סנט פייר ומיקלון|KN סנט קיטס ונוויס|ES ספרד|RS סרביה
        LK סרי לנקה|OM עומאן|IQ עיראק|SA ערב הסעודית|PR פוארטו ריקו|PL פולין|PF פולינזיה הצרפתית
        PT פורטוגל|FJ פיג׳י|FI פינלנד|PW פלאו|PA פנמה|PG פפואה גינאה החדשה|PK פקיסטן|PY פרגוואי
        PE פרו|TD צ׳אד|CL צ׳ילה|CZ צ׳כיה|FR צרפת|CU קובה|CO קולומביה|KM קומורו|CG קונגו - ברזאויל
        CD קונגו - קינשאסה|XK קוסובו|CR קוסטה ריקה|CW קוראסאו|KR קוריאה הדרומית|KP קוריאה הצפונית
        KZ קזחסטן|QA קטאר|KG קירגיזסטן|KI קיריבאטי|NC קלדוניה החדשה|KH קמבודיה|CM קמרון|CA קנדה
        KE קניה|CY קפריסין|HR קרואטיה|RE ראוניון|RW רואנדה|RO רומניה|RU רוסיה|SE שוודיה|CH שווייץ
        TH תאילנד|TN תוניסיה|YE תימן
        """)

    static let hindi = CountryNames(
        """
        AO अंगोला|AQ अंटार्कटिका|AZ अज़रबैजान|AF अफ़गानिस्तान|AS अमेरिकी समोआ|AW अरूबा|AR अर्जेंटीना
        SV अल सल्वाडोर|DZ अल्जीरिया|AL अल्बानिया|AC असेंशन द्वीप|IM आइल ऑफ़ मैन|IS आइसलैंड
        IE आयरलैंड|AM आर्मेनिया|ID इंडोनेशिया|EC इक्वाडोर|GQ इक्वेटोरियल गिनी|IL इज़राइल|IT इटली
        ET इथियोपिया|IQ इराक|ER इरिट्रिया|IR ईरान|UZ उज़्बेकिस्तान|KP उत्तर कोरिया
        MK उत्तरी मकदूनिया|MP उत्तरी मारियाना द्वीपसमूह|UY उरूग्वे|AI एंग्विला|AG एंटिगुआ और बरबुडा
        AD एंडोरा|AX एलैंड द्वीपसमूह|EE एस्टोनिया|SZ एस्वाटिनी|AT ऑस्ट्रिया|AU ऑस्ट्रेलिया|OM ओमान
        KH कंबोडिया|KZ कज़ाखस्तान|QA क़तर|CA कनाडा|CD कांगो - किंशासा|CG कांगो – ब्राज़ाविल
        KI किरिबाती|KG किर्गिज़स्तान|CK कुक द्वीपसमूह|CW कुरासाओ|KW कुवैत|KE केन्या|CV केप वर्ड
        CM कैमरून|KY कैमेन द्वीपसमूह|BQ कैरिबियन नीदरलैंड|CC कोकोस (कीलिंग) द्वीपसमूह|CI कोत दिवुआर
        KM कोमोरोस|CO कोलंबिया|XK कोसोवो|CR कोस्टारिका|CU क्यूबा|CX क्रिसमस द्वीप|HR क्रोएशिया
        GG गर्नसी|GM गाम्बिया|GN गिनी|GW गिनी-बिसाउ|GU गुआम|GY गुयाना|GA गैबॉन|GL ग्रीनलैंड
        GD ग्रेनाडा|GT ग्वाटेमाला|GP ग्वाडेलूप|GH घाना|TD चाड|CL चिली|CN चीन|CZ चेकिया|JM जमैका
        DE जर्मनी|JE जर्सी|JP जापान|ZM ज़ाम्बिया|DJ जिबूती|GI जिब्राल्टर|ZW ज़िम्बाब्वे|GE जॉर्जिया
        JO जॉर्डन|TO टोंगा|TG टोगो|TN ट्यूनीशिया|TA ट्रिस्टन दा कुना|DK डेनमार्क|DO डोमिनिकन गणराज्य
        DM डोमिनिका|TZ तंज़ानिया|TW ताइवान|TJ ताजिकिस्तान|TL तिमोर-लेस्त
        TC तुर्क और कैकोज़ द्वीपसमूह|TM तुर्कमेनिस्तान|TR तुर्किये|TV तुवालू|TK तोकेलाउ
        TT त्रिनिदाद और टोबैगो|TH थाईलैंड|ZA दक्षिण अफ़्रीका|KR दक्षिण कोरिया
        GS दक्षिण जॉर्जिया और दक्षिण सैंडविच द्वीपसमूह|SS दक्षिण सूडान|NE नाइजर|NG नाइजीरिया
        NR नाउरु|NA नामीबिया|NI निकारागुआ|NL नीदरलैंड|NU नीयू|NP नेपाल|NF नॉरफ़ॉक द्वीप|NO नॉर्वे
        NC न्यू कैलेडोनिया|NZ न्यूज़ीलैंड|PA पनामा|PY पराग्वे|PW पलाऊ|EH पश्चिमी सहारा|PK पाकिस्तान
        PG पापुआ न्यू गिनी|PN पिटकैर्न द्वीपसमूह|PT पुर्तगाल|PE पेरू|PR पोर्टो रिको|PL पोलैंड
        FJ फ़िजी|FI फ़िनलैंड|PH फ़िलिपींस|PS फ़िलिस्तीन|FO फ़ेरो द्वीपसमूह
        FK फ़ॉकलैंड द्वीपसमूह (इज़्लास माल्विनास)|FR फ़्रांस|TF फ़्रांसीसी दक्षिणी क्षेत्र
        GF फ़्रेंच गुयाना|PF फ़्रेंच पोलिनेशिया|BM बरमूडा|BH बहरीन|BS बहामास|BD बांग्लादेश
        BB बारबाडोस|BI बुरुंडी|BF बुर्किना फ़ासो|BG बुल्गारिया|BJ बेनिन|BY बेलारूस|BZ बेलीज़
        BE बेल्जियम|BW बोत्स्वाना|BO बोलीविया|BV बोवेत द्वीप|BA बोस्निया और हर्ज़ेगोविना|BR ब्राज़ील
        VG ब्रिटिश वर्जिन द्वीपसमूह|IO ब्रिटिश हिंद महासागरीय क्षेत्र|BN ब्रूनेई|IN भारत|BT भूटान
        MN मंगोलिया|MO मकाऊ|CF मध्य अफ़्रीकी गणराज्य|MW मलावी|MY मलेशिया|FM माइक्रोनेशिया|YT मायोते
        MQ मार्टीनिक|MH मार्शल द्वीपसमूह|MV मालदीव|ML माली|MT माल्टा|EG मिस्र|MG मेडागास्कर
        MX मैक्सिको|MR मॉरिटानिया|MU मॉरीशस|MD मॉल्डोवा|MS मोंटसेरात|ME मोंटेनेग्रो|MZ मोज़ांबिक
        MC मोनाको|MA मोरक्को|MM म्यांमार (बर्मा)|YE यमन|UG युगांडा|UM यू॰एस॰ आउटलाइंग द्वीपसमूह
        VI यू॰एस॰ वर्जिन द्वीपसमूह|UA यूक्रेन|GB यूनाइटेड किंगडम|GR यूनान|RW रवांडा|RE रियूनियन
        RU रूस|RO रोमानिया|LU लग्ज़मबर्ग|LR लाइबेरिया|LA लाओस|LV लातविया|LI लिचेंस्टीन|LT लिथुआनिया
        LY लीबिया|LB लेबनान|LS लेसोथो|VU वनुआतू|WF वालिस और फ़्यूचूना|VN वियतनाम|VA वेटिकन सिटी
        VE वेनेज़ुएला|LK श्रीलंका|AE संयुक्त अरब अमीरात|US संयुक्त राज्य|SA सऊदी अरब|WS समोआ
        RS सर्बिया|CY साइप्रस|ST साओ टोम और प्रिंसिपे|SG सिंगापुर|SX सिंट मार्टिन|SL सिएरा लियोन
        SY सीरिया|SD सूडान|SR सूरीनाम|KN सेंट किट्स और नेविस|PM सेंट पिएरे और मिक्वेलान
        BL सेंट बार्थेलेमी|MF सेंट मार्टिन|LC सेंट लूसिया|VC सेंट विंसेंट और ग्रेनाडाइंस
        SH सेंट हेलेना|SN सेनेगल|SC सेशेल्स|SM सैन मेरीनो|SO सोमालिया|SB सोलोमन द्वीपसमूह|ES स्पेन
        SK स्लोवाकिया|SI स्लोवेनिया|SJ स्वालबार्ड और जान मायेन|CH स्विट्ज़रलैंड|SE स्वीडन|HU हंगरी
        HM हर्ड द्वीप और मैकडोनॉल्ड द्वीपसमूह|HK हाँग काँग|HT हैती|HN होंडूरास
        """)

    static let indonesian = CountryNames(
        """
        AF Afganistan|ZA Afrika Selatan|AL Albania|DZ Aljazair|US Amerika Serikat|AD Andorra
        AO Angola|AI Anguilla|AQ Antarktika|AG Antigua dan Barbuda|SA Arab Saudi|AR Argentina
        AM Armenia|AW Aruba|AU Australia|AT Austria|AZ Azerbaijan|BS Bahama|BH Bahrain|BD Bangladesh
        BB Barbados|NL Belanda|BQ Belanda Karibia|BY Belarus|BE Belgia|BZ Belize|BJ Benin|BM Bermuda
        BT Bhutan|BO Bolivia|BA Bosnia dan Herzegovina|BW Botswana|BR Brasil|BN Brunei|BG Bulgaria
        BF Burkina Faso|BI Burundi|CZ Ceko|TD Chad|CL Cile|CI Côte d’Ivoire|CW Curaçao|DK Denmark
        DM Dominika|EC Ekuador|SV El Salvador|ER Eritrea|EE Estonia|SZ eSwatini|ET Etiopia|FJ Fiji
        PH Filipina|FI Finlandia|GA Gabon|GM Gambia|GE Georgia
        GS Georgia Selatan & Kep. Sandwich Selatan|GH Ghana|GI Gibraltar|GL Greenland|GD Grenada
        GP Guadeloupe|GU Guam|GT Guatemala|GG Guernsey|GN Guinea|GQ Guinea Ekuatorial
        GW Guinea-Bissau|GY Guyana|GF Guyana Prancis|HT Haiti|HN Honduras|HK Hong Kong|HU Hungaria
        IN India|ID Indonesia|GB Inggris Raya|IQ Irak|IR Iran|IE Irlandia|IS Islandia|IL Israel
        IT Italia|JM Jamaika|JP Jepang|DE Jerman|JE Jersey|DJ Jibuti|NC Kaledonia Baru|KH Kamboja
        CM Kamerun|CA Kanada|KZ Kazakhstan|KE Kenya|AX Kepulauan Aland|KY Kepulauan Cayman
        CC Kepulauan Cocos (Keeling)|CK Kepulauan Cook|FK Kepulauan Falkland (Malvinas)
        FO Kepulauan Faroe|MP Kepulauan Mariana Utara|MH Kepulauan Marshall|NF Kepulauan Norfolk
        PN Kepulauan Pitcairn|SB Kepulauan Solomon|SJ Kepulauan Svalbard dan Jan Mayen
        UM Kepulauan Terluar AS|TC Kepulauan Turks dan Caicos|VI Kepulauan Virgin Amerika Serikat
        VG Kepulauan Virgin Britania Raya|WF Kepulauan Wallis dan Futuna|KG Kirgizstan|KI Kiribati
        CO Kolombia|KM Komoro|CG Kongo - Brazzaville|CD Kongo - Kinshasa|KR Korea Selatan
        KP Korea Utara|XK Kosovo|CR Kosta Rika|HR Kroasia|CU Kuba|KW Kuwait|LA Laos|LV Latvia
        LB Lebanon|LS Lesotho|LR Liberia|LY Libya|LI Liechtenstein|LT Lituania|LU Luksemburg
        MG Madagaskar|MO Makau|MK Makedonia Utara|MV Maladewa|MW Malawi|MY Malaysia|ML Mali|MT Malta
        MA Maroko|MQ Martinik|MR Mauritania|MU Mauritius|YT Mayotte|MX Meksiko|EG Mesir
        FM Mikronesia|MD Moldova|MC Monako|MN Mongolia|ME Montenegro|MS Montserrat|MZ Mozambik
        MM Myanmar (Burma)|NA Namibia|NR Nauru|NP Nepal|NE Niger|NG Nigeria|NI Nikaragua|NU Niue
        NO Norwegia|OM Oman|PK Pakistan|PW Palau|PS Palestina|PA Panama|PG Papua Nugini|PY Paraguay
        PE Peru|PL Polandia|PF Polinesia Prancis|PT Portugal|FR Prancis|PR Puerto Riko
        AC Pulau Ascension|BV Pulau Bouvet|HM Pulau Heard dan Kepulauan McDonald|IM Pulau Man
        CX Pulau Natal|QA Qatar|CF Republik Afrika Tengah|DO Republik Dominika|RE Réunion|RO Rumania
        RU Rusia|RW Rwanda|EH Sahara Barat|BL Saint Barthélemy|SH Saint Helena
        KN Saint Kitts dan Nevis|LC Saint Lucia|MF Saint Martin|PM Saint Pierre dan Miquelon
        VC Saint Vincent dan Grenadine|WS Samoa|AS Samoa Amerika|SM San Marino
        ST Sao Tome dan Principe|NZ Selandia Baru|SN Senegal|RS Serbia|SC Seychelles|SL Sierra Leone
        SG Singapura|SX Sint Maarten|CY Siprus|SK Slovakia|SI Slovenia|SO Somalia|ES Spanyol
        LK Sri Lanka|SD Sudan|SS Sudan Selatan|SY Suriah|SR Suriname|SE Swedia|CH Swiss|TW Taiwan
        TJ Tajikistan|CV Tanjung Verde|TZ Tanzania|TH Thailand|TL Timor Leste|CN Tiongkok|TG Togo
        TK Tokelau|TO Tonga|TT Trinidad dan Tobago|TA Tristan da Cunha|TN Tunisia|TR Turki
        TM Turkmenistan|TV Tuvalu|UG Uganda|UA Ukraina|AE Uni Emirat Arab|UY Uruguay|UZ Uzbekistan
        VU Vanuatu|VA Vatikan|VE Venezuela|VN Vietnam|IO Wilayah Inggris di Samudra Hindia
        TF Wilayah Selatan Prancis|YE Yaman|JO Yordania|GR Yunani|ZM Zambia|ZW Zimbabwe
        """)

    static let turkish = CountryNames(
        """
        UM ABD Küçük Harici Adaları|VI ABD Virjin Adaları|AF Afganistan|AX Åland Adaları|DE Almanya
        US Amerika Birleşik Devletleri|AS Amerikan Samoası|AD Andorra|AO Angola|AI Anguilla
        AQ Antarktika|AG Antigua ve Barbuda|AR Arjantin|AL Arnavutluk|AW Aruba|AC Ascension Adası
        AU Avustralya|AT Avusturya|AZ Azerbaycan|BS Bahamalar|BH Bahreyn|BD Bangladeş|BB Barbados
        EH Batı Sahra|BY Belarus|BE Belçika|BZ Belize|BJ Benin|BM Bermuda
        AE Birleşik Arap Emirlikleri|GB Birleşik Krallık|BO Bolivya|BA Bosna-Hersek|BW Botsvana
        BV Bouvet Adası|BR Brezilya|IO Britanya Hint Okyanusu Toprakları|VG Britanya Virjin Adaları
        BN Brunei|BG Bulgaristan|BF Burkina Faso|BI Burundi|BT Butan|CV Cabo Verde|KY Cayman Adaları
        GI Cebelitarık|DZ Cezayir|CX Christmas Adası|DJ Cibuti|CC Cocos (Keeling) Adaları
        CK Cook Adaları|CI Côte d’Ivoire|CW Curaçao|TD Çad|CZ Çekya|CN Çin|DK Danimarka
        DO Dominik Cumhuriyeti|DM Dominika|EC Ekvador|GQ Ekvator Ginesi|SV El Salvador|ID Endonezya
        ER Eritre|AM Ermenistan|EE Estonya|SZ Esvatini|ET Etiyopya
        FK Falkland Adaları (Malvinas Adaları)|FO Faroe Adaları|MA Fas|FJ Fiji|PH Filipinler
        PS Filistin|FI Finlandiya|FR Fransa|GF Fransız Guyanası|TF Fransız Güney Toprakları
        PF Fransız Polinezyası|GA Gabon|GM Gambiya|GH Gana|GN Gine|GW Gine-Bissau|GD Grenada
        GL Grönland|GP Guadeloupe|GU Guam|GT Guatemala|GG Guernsey|GY Guyana|ZA Güney Afrika
        GS Güney Georgia ve Güney Sandwich Adaları|KR Güney Kore|SS Güney Sudan|GE Gürcistan
        HT Haiti|HM Heard Adası ve McDonald Adaları|HR Hırvatistan|IN Hindistan|NL Hollanda
        HN Honduras|HK Hong Kong|IQ Irak|IR İran|IE İrlanda|ES İspanya|IL İsrail|SE İsveç|CH İsviçre
        IT İtalya|IS İzlanda|JM Jamaika|JP Japonya|JE Jersey|KH Kamboçya|CM Kamerun|CA Kanada
        ME Karadağ|BQ Karayip Hollandası|QA Katar|KZ Kazakistan|KE Kenya|CY Kıbrıs|KG Kırgızistan
        KI Kiribati|CO Kolombiya|KM Komorlar|CG Kongo - Brazavil|CD Kongo - Kinşasa|XK Kosova
        CR Kosta Rika|KW Kuveyt|KP Kuzey Kore|MK Kuzey Makedonya|MP Kuzey Mariana Adaları|CU Küba
        LA Laos|LS Lesotho|LV Letonya|LR Liberya|LY Libya|LI Liechtenstein|LT Litvanya|LB Lübnan
        LU Lüksemburg|HU Macaristan|MG Madagaskar|MO Makao|MW Malavi|MV Maldivler|MY Malezya|ML Mali
        MT Malta|IM Man Adası|MH Marshall Adaları|MQ Martinik|MU Mauritius|YT Mayotte|MX Meksika
        EG Mısır|FM Mikronezya|MN Moğolistan|MD Moldova|MC Monako|MS Montserrat|MR Moritanya
        MZ Mozambik|MM Myanmar (Burma)|NA Namibya|NR Nauru|NP Nepal|NE Nijer|NG Nijerya|NI Nikaragua
        NU Niue|NF Norfolk Adası|NO Norveç|CF Orta Afrika Cumhuriyeti|UZ Özbekistan|PK Pakistan
        PW Palau|PA Panama|PG Papua Yeni Gine|PY Paraguay|PE Peru|PN Pitcairn Adaları|PL Polonya
        PT Portekiz|PR Porto Riko|RE Reunion|RO Romanya|RW Ruanda|RU Rusya|BL Saint Barthelemy
        SH Saint Helena|KN Saint Kitts ve Nevis|LC Saint Lucia|MF Saint Martin
        PM Saint Pierre ve Miquelon|VC Saint Vincent ve Grenadinler|WS Samoa|SM San Marino
        ST Sao Tome ve Principe|SN Senegal|SC Seyşeller|RS Sırbistan|SL Sierra Leone|SG Singapur
        SX Sint Maarten|SK Slovakya|SI Slovenya|SB Solomon Adaları|SO Somali|LK Sri Lanka|SD Sudan
        SR Surinam|SY Suriye|SA Suudi Arabistan|SJ Svalbard ve Jan Mayen|CL Şili|TJ Tacikistan
        TZ Tanzanya|TH Tayland|TW Tayvan|TL Timor-Leste|TG Togo|TK Tokelau|TO Tonga
        TT Trinidad ve Tobago|TA Tristan da Cunha|TN Tunus|TC Turks ve Caicos Adaları|TV Tuvalu
        TR Türkiye|TM Türkmenistan|UG Uganda|UA Ukrayna|OM Umman|UY Uruguay|JO Ürdün|VU Vanuatu
        VA Vatikan|VE Venezuela|VN Vietnam|WF Wallis ve Futuna|YE Yemen|NC Yeni Kaledonya
        NZ Yeni Zelanda|GR Yunanistan|ZM Zambiya|ZW Zimbabve
        """)
}
