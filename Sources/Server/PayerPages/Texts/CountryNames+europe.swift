// The names of the Unicode CLDR in languages with Latin letters.

extension CountryNames {
    static let english = CountryNames(
        """
        AF Afghanistan|AX Åland Islands|AL Albania|DZ Algeria|AS American Samoa|AD Andorra|AO Angola
        AI Anguilla|AQ Antarctica|AG Antigua & Barbuda|AR Argentina|AM Armenia|AW Aruba
        AC Ascension Island|AU Australia|AT Austria|AZ Azerbaijan|BS Bahamas|BH Bahrain
        BD Bangladesh|BB Barbados|BY Belarus|BE Belgium|BZ Belize|BJ Benin|BM Bermuda|BT Bhutan
        BO Bolivia|BA Bosnia & Herzegovina|BW Botswana|BV Bouvet Island|BR Brazil
        IO British Indian Ocean Territory|VG British Virgin Islands|BN Brunei|BG Bulgaria
        BF Burkina Faso|BI Burundi|KH Cambodia|CM Cameroon|CA Canada|CV Cape Verde
        BQ Caribbean Netherlands|KY Cayman Islands|CF Central African Republic|TD Chad|CL Chile
        CN China|CX Christmas Island|CC Cocos (Keeling) Islands|CO Colombia|KM Comoros
        CG Congo - Brazzaville|CD Congo - Kinshasa|CK Cook Islands|CR Costa Rica|CI Côte d’Ivoire
        HR Croatia|CU Cuba|CW Curaçao|CY Cyprus|CZ Czechia|DK Denmark|DJ Djibouti|DM Dominica
        DO Dominican Republic|EC Ecuador|EG Egypt|SV El Salvador|GQ Equatorial Guinea|ER Eritrea
        EE Estonia|SZ Eswatini|ET Ethiopia|FK Falkland Islands|FO Faroe Islands|FJ Fiji|FI Finland
        FR France|GF French Guiana|PF French Polynesia|TF French Southern Territories|GA Gabon
        GM Gambia|GE Georgia|DE Germany|GH Ghana|GI Gibraltar|GR Greece|GL Greenland|GD Grenada
        GP Guadeloupe|GU Guam|GT Guatemala|GG Guernsey|GN Guinea|GW Guinea-Bissau|GY Guyana|HT Haiti
        HM Heard & McDonald Islands|HN Honduras|HK Hong Kong SAR China|HU Hungary|IS Iceland
        IN India|ID Indonesia|IR Iran|IQ Iraq|IE Ireland|IM Isle of Man|IL Israel|IT Italy
        JM Jamaica|JP Japan|JE Jersey|JO Jordan|KZ Kazakhstan|KE Kenya|KI Kiribati|XK Kosovo
        KW Kuwait|KG Kyrgyzstan|LA Laos|LV Latvia|LB Lebanon|LS Lesotho|LR Liberia|LY Libya
        LI Liechtenstein|LT Lithuania|LU Luxembourg|MO Macao SAR China|MG Madagascar|MW Malawi
        MY Malaysia|MV Maldives|ML Mali|MT Malta|MH Marshall Islands|MQ Martinique|MR Mauritania
        MU Mauritius|YT Mayotte|MX Mexico|FM Micronesia|MD Moldova|MC Monaco|MN Mongolia
        ME Montenegro|MS Montserrat|MA Morocco|MZ Mozambique|MM Myanmar (Burma)|NA Namibia|NR Nauru
        NP Nepal|NL Netherlands|NC New Caledonia|NZ New Zealand|NI Nicaragua|NE Niger|NG Nigeria
        NU Niue|NF Norfolk Island|KP North Korea|MK North Macedonia|MP Northern Mariana Islands
        NO Norway|OM Oman|PK Pakistan|PW Palau|PS Palestinian Territories|PA Panama
        PG Papua New Guinea|PY Paraguay|PE Peru|PH Philippines|PN Pitcairn Islands|PL Poland
        PT Portugal|PR Puerto Rico|QA Qatar|RE Réunion|RO Romania|RU Russia|RW Rwanda|WS Samoa
        SM San Marino|ST São Tomé & Príncipe|SA Saudi Arabia|SN Senegal|RS Serbia|SC Seychelles
        SL Sierra Leone|SG Singapore|SX Sint Maarten|SK Slovakia|SI Slovenia|SB Solomon Islands
        SO Somalia|ZA South Africa|GS South Georgia & South Sandwich Islands|KR South Korea
        SS South Sudan|ES Spain|LK Sri Lanka|BL St. Barthélemy|SH St. Helena|KN St. Kitts & Nevis
        LC St. Lucia|MF St. Martin|PM St. Pierre & Miquelon|VC St. Vincent & Grenadines|SD Sudan
        SR Suriname|SJ Svalbard & Jan Mayen|SE Sweden|CH Switzerland|SY Syria|TW Taiwan
        TJ Tajikistan|TZ Tanzania|TH Thailand|TL Timor-Leste|TG Togo|TK Tokelau|TO Tonga
        TT Trinidad & Tobago|TA Tristan da Cunha|TN Tunisia|TR Türkiye|TM Turkmenistan
        TC Turks & Caicos Islands|TV Tuvalu|UM U.S. Outlying Islands|VI U.S. Virgin Islands
        UG Uganda|UA Ukraine|AE United Arab Emirates|GB United Kingdom|US United States|UY Uruguay
        UZ Uzbekistan|VU Vanuatu|VA Vatican City|VE Venezuela|VN Vietnam|WF Wallis & Futuna
        EH Western Sahara|YE Yemen|ZM Zambia|ZW Zimbabwe
        """)

    static let german = CountryNames(
        """
        AF Afghanistan|EG Ägypten|AX Ålandinseln|AL Albanien|DZ Algerien|AS Amerikanisch-Samoa
        VI Amerikanische Jungferninseln|UM Amerikanische Überseeinseln|AD Andorra|AO Angola
        AI Anguilla|AQ Antarktis|AG Antigua und Barbuda|GQ Äquatorialguinea|AR Argentinien
        AM Armenien|AW Aruba|AC Ascension|AZ Aserbaidschan|ET Äthiopien|AU Australien|BS Bahamas
        BH Bahrain|BD Bangladesch|BB Barbados|BY Belarus|BE Belgien|BZ Belize|BJ Benin|BM Bermuda
        BT Bhutan|BO Bolivien|BA Bosnien und Herzegowina|BW Botsuana|BV Bouvetinsel|BR Brasilien
        VG Britische Jungferninseln|IO Britisches Territorium im Indischen Ozean
        BN Brunei Darussalam|BG Bulgarien|BF Burkina Faso|BI Burundi|CV Cabo Verde|CL Chile|CN China
        CK Cookinseln|CR Costa Rica|CI Côte d’Ivoire|CW Curaçao|DK Dänemark|DE Deutschland
        DM Dominica|DO Dominikanische Republik|DJ Dschibuti|EC Ecuador|SV El Salvador|ER Eritrea
        EE Estland|SZ Eswatini|FK Falklandinseln|FO Färöer|FJ Fidschi|FI Finnland|FR Frankreich
        GF Französisch-Guayana|PF Französisch-Polynesien|TF Französische Süd- und Antarktisgebiete
        GA Gabun|GM Gambia|GE Georgien|GH Ghana|GI Gibraltar|GD Grenada|GR Griechenland|GL Grönland
        GP Guadeloupe|GU Guam|GT Guatemala|GG Guernsey|GN Guinea|GW Guinea-Bissau|GY Guyana|HT Haiti
        HM Heard und McDonaldinseln|HN Honduras|IN Indien|ID Indonesien|IQ Irak|IR Iran|IE Irland
        IS Island|IM Isle of Man|IL Israel|IT Italien|JM Jamaika|JP Japan|YE Jemen|JE Jersey
        JO Jordanien|KY Kaimaninseln|KH Kambodscha|CM Kamerun|CA Kanada|BQ Karibische Niederlande
        KZ Kasachstan|QA Katar|KE Kenia|KG Kirgisistan|KI Kiribati|CC Kokosinseln|CO Kolumbien
        KM Komoren|CG Kongo-Brazzaville|CD Kongo-Kinshasa|XK Kosovo|HR Kroatien|CU Kuba|KW Kuwait
        LA Laos|LS Lesotho|LV Lettland|LB Libanon|LR Liberia|LY Libyen|LI Liechtenstein|LT Litauen
        LU Luxemburg|MG Madagaskar|MW Malawi|MY Malaysia|MV Malediven|ML Mali|MT Malta|MA Marokko
        MH Marshallinseln|MQ Martinique|MR Mauretanien|MU Mauritius|YT Mayotte|MX Mexiko
        FM Mikronesien|MC Monaco|MN Mongolei|ME Montenegro|MS Montserrat|MZ Mosambik|MM Myanmar
        NA Namibia|NR Nauru|NP Nepal|NC Neukaledonien|NZ Neuseeland|NI Nicaragua|NL Niederlande
        NE Niger|NG Nigeria|NU Niue|KP Nordkorea|MP Nördliche Marianen|MK Nordmazedonien
        NF Norfolkinsel|NO Norwegen|OM Oman|AT Österreich|PK Pakistan
        PS Palästinensische Autonomiegebiete|PW Palau|PA Panama|PG Papua-Neuguinea|PY Paraguay
        PE Peru|PH Philippinen|PN Pitcairninseln|PL Polen|PT Portugal|PR Puerto Rico
        MD Republik Moldau|RE Réunion|RW Ruanda|RO Rumänien|RU Russland|SB Salomonen|ZM Sambia
        WS Samoa|SM San Marino|ST São Tomé und Príncipe|SA Saudi-Arabien|SE Schweden|CH Schweiz
        SN Senegal|RS Serbien|SC Seychellen|SL Sierra Leone|ZW Simbabwe|SG Singapur|SX Sint Maarten
        SK Slowakei|SI Slowenien|SO Somalia|HK Sonderverwaltungsregion Hongkong
        MO Sonderverwaltungsregion Macau|ES Spanien|SJ Spitzbergen und Jan Mayen|LK Sri Lanka
        BL St. Barthélemy|SH St. Helena|KN St. Kitts und Nevis|LC St. Lucia|MF St. Martin
        PM St. Pierre und Miquelon|VC St. Vincent und die Grenadinen|ZA Südafrika|SD Sudan
        GS Südgeorgien und die Südlichen Sandwichinseln|KR Südkorea|SS Südsudan|SR Suriname
        SY Syrien|TJ Tadschikistan|TW Taiwan|TZ Tansania|TH Thailand|TL Timor-Leste|TG Togo
        TK Tokelau|TO Tonga|TT Trinidad und Tobago|TA Tristan da Cunha|TD Tschad|CZ Tschechien
        TN Tunesien|TR Türkei|TM Turkmenistan|TC Turks- und Caicosinseln|TV Tuvalu|UG Uganda
        UA Ukraine|HU Ungarn|UY Uruguay|UZ Usbekistan|VU Vanuatu|VA Vatikanstadt|VE Venezuela
        AE Vereinigte Arabische Emirate|US Vereinigte Staaten|GB Vereinigtes Königreich|VN Vietnam
        WF Wallis und Futuna|CX Weihnachtsinsel|EH Westsahara|CF Zentralafrikanische Republik
        CY Zypern
        """)

    static let french = CountryNames(
        """
        AF Afghanistan|ZA Afrique du Sud|AL Albanie|DZ Algérie|DE Allemagne|AD Andorre|AO Angola
        AI Anguilla|AQ Antarctique|AG Antigua-et-Barbuda|SA Arabie saoudite|AR Argentine|AM Arménie
        AW Aruba|AU Australie|AT Autriche|AZ Azerbaïdjan|BS Bahamas|BH Bahreïn|BD Bangladesh
        BB Barbade|BE Belgique|BZ Belize|BJ Bénin|BM Bermudes|BT Bhoutan|BY Biélorussie|BO Bolivie
        BA Bosnie-Herzégovine|BW Botswana|BR Brésil|BN Brunei|BG Bulgarie|BF Burkina Faso|BI Burundi
        KH Cambodge|CM Cameroun|CA Canada|CV Cap-Vert|CL Chili|CN Chine|CY Chypre|CO Colombie
        KM Comores|CG Congo-Brazzaville|CD Congo-Kinshasa|KP Corée du Nord|KR Corée du Sud
        CR Costa Rica|CI Côte d’Ivoire|HR Croatie|CU Cuba|CW Curaçao|DK Danemark|DJ Djibouti
        DM Dominique|EG Égypte|AE Émirats arabes unis|EC Équateur|ER Érythrée|ES Espagne|EE Estonie
        SZ Eswatini|VA État de la Cité du Vatican|US États-Unis|ET Éthiopie|FJ Fidji|FI Finlande
        FR France|GA Gabon|GM Gambie|GE Géorgie|GS Géorgie du Sud-et-les Îles Sandwich du Sud
        GH Ghana|GI Gibraltar|GR Grèce|GD Grenade|GL Groenland|GP Guadeloupe|GU Guam|GT Guatemala
        GG Guernesey|GN Guinée|GQ Guinée équatoriale|GW Guinée-Bissau|GY Guyana|GF Guyane française
        HT Haïti|HN Honduras|HU Hongrie|BV Île Bouvet|CX Île Christmas|AC Île de l’Ascension
        IM Île de Man|NF Île Norfolk|AX Îles Åland|KY Îles Caïmans|CC Îles Cocos|CK Îles Cook
        FO Îles Féroé|HM Îles Heard-et-MacDonald|FK Îles Malouines|MP Îles Mariannes du Nord
        MH Îles Marshall|UM Îles mineures éloignées des États-Unis|PN Îles Pitcairn|SB Îles Salomon
        TC Îles Turques-et-Caïques|VG Îles Vierges britanniques|VI Îles Vierges des États-Unis
        IN Inde|ID Indonésie|IQ Irak|IR Iran|IE Irlande|IS Islande|IL Israël|IT Italie|JM Jamaïque
        JP Japon|JE Jersey|JO Jordanie|KZ Kazakhstan|KE Kenya|KG Kirghizstan|KI Kiribati|XK Kosovo
        KW Koweït|RE La Réunion|LA Laos|LS Lesotho|LV Lettonie|LB Liban|LR Liberia|LY Libye
        LI Liechtenstein|LT Lituanie|LU Luxembourg|MK Macédoine du Nord|MG Madagascar|MY Malaisie
        MW Malawi|MV Maldives|ML Mali|MT Malte|MA Maroc|MQ Martinique|MU Maurice|MR Mauritanie
        YT Mayotte|MX Mexique|FM Micronésie|MD Moldavie|MC Monaco|MN Mongolie|ME Monténégro
        MS Montserrat|MZ Mozambique|MM Myanmar (Birmanie)|NA Namibie|NR Nauru|NP Népal|NI Nicaragua
        NE Niger|NG Nigeria|NU Niue|NO Norvège|NC Nouvelle-Calédonie|NZ Nouvelle-Zélande|OM Oman
        UG Ouganda|UZ Ouzbékistan|PK Pakistan|PW Palaos|PA Panama|PG Papouasie-Nouvelle-Guinée
        PY Paraguay|NL Pays-Bas|BQ Pays-Bas caribéens|PE Pérou|PH Philippines|PL Pologne
        PF Polynésie française|PR Porto Rico|PT Portugal|QA Qatar|HK R.A.S. chinoise de Hong Kong
        MO R.A.S. chinoise de Macao|CF République centrafricaine|DO République dominicaine
        RO Roumanie|GB Royaume-Uni|RU Russie|RW Rwanda|EH Sahara occidental|BL Saint-Barthélemy
        KN Saint-Christophe-et-Niévès|SM Saint-Marin|MF Saint-Martin
        SX Saint-Martin (partie néerlandaise)|PM Saint-Pierre-et-Miquelon
        VC Saint-Vincent-et-les Grenadines|SH Sainte-Hélène|LC Sainte-Lucie|SV Salvador|WS Samoa
        AS Samoa américaines|ST Sao Tomé-et-Principe|SN Sénégal|RS Serbie|SC Seychelles
        SL Sierra Leone|SG Singapour|SK Slovaquie|SI Slovénie|SO Somalie|SD Soudan|SS Soudan du Sud
        LK Sri Lanka|SE Suède|CH Suisse|SR Suriname|SJ Svalbard et Jan Mayen|SY Syrie|TJ Tadjikistan
        TW Taïwan|TZ Tanzanie|TD Tchad|CZ Tchéquie|TF Terres australes françaises
        IO Territoire britannique de l’océan Indien|PS Territoires palestiniens|TH Thaïlande
        TL Timor oriental|TG Togo|TK Tokelau|TO Tonga|TT Trinité-et-Tobago|TA Tristan da Cunha
        TN Tunisie|TM Turkménistan|TR Turquie|TV Tuvalu|UA Ukraine|UY Uruguay|VU Vanuatu
        VE Venezuela|VN Viêt Nam|WF Wallis-et-Futuna|YE Yémen|ZM Zambie|ZW Zimbabwe
        """)

    static let spanish = CountryNames(
        """
        AF Afganistán|AL Albania|DE Alemania|AD Andorra|AO Angola|AI Anguila|AQ Antártida
        AG Antigua y Barbuda|SA Arabia Saudí|DZ Argelia|AR Argentina|AM Armenia|AW Aruba
        AU Australia|AT Austria|AZ Azerbaiyán|BS Bahamas|BD Bangladés|BB Barbados|BH Baréin
        BE Bélgica|BZ Belice|BJ Benín|BM Bermudas|BY Bielorrusia|BO Bolivia|BA Bosnia y Herzegovina
        BW Botsuana|BR Brasil|BN Brunéi|BG Bulgaria|BF Burkina Faso|BI Burundi|BT Bután
        CV Cabo Verde|KH Camboya|CM Camerún|CA Canadá|BQ Caribe neerlandés|QA Catar|TD Chad
        CZ Chequia|CL Chile|CN China|CY Chipre|VA Ciudad del Vaticano|CO Colombia|KM Comoras
        CG Congo|KP Corea del Norte|KR Corea del Sur|CR Costa Rica|CI Côte d’Ivoire|HR Croacia
        CU Cuba|CW Curazao|DK Dinamarca|DM Dominica|EC Ecuador|EG Egipto|SV El Salvador
        AE Emiratos Árabes Unidos|ER Eritrea|SK Eslovaquia|SI Eslovenia|ES España|US Estados Unidos
        EE Estonia|SZ Esuatini|ET Etiopía|PH Filipinas|FI Finlandia|FJ Fiyi|FR Francia|GA Gabón
        GM Gambia|GE Georgia|GH Ghana|GI Gibraltar|GD Granada|GR Grecia|GL Groenlandia|GP Guadalupe
        GU Guam|GT Guatemala|GF Guayana Francesa|GG Guernesey|GN Guinea|GQ Guinea Ecuatorial
        GW Guinea-Bisáu|GY Guyana|HT Haití|HN Honduras|HU Hungría|IN India|ID Indonesia|IQ Irak
        IR Irán|IE Irlanda|BV Isla Bouvet|AC Isla de la Ascensión|IM Isla de Man|CX Isla de Navidad
        NF Isla Norfolk|IS Islandia|AX Islas Aland|KY Islas Caimán|CC Islas Cocos|CK Islas Cook
        FO Islas Feroe|GS Islas Georgia del Sur y Sandwich del Sur|HM Islas Heard y McDonald
        FK Islas Malvinas|MP Islas Marianas del Norte|MH Islas Marshall
        UM Islas menores alejadas de EE. UU.|PN Islas Pitcairn|SB Islas Salomón
        TC Islas Turcas y Caicos|VG Islas Vírgenes Británicas|VI Islas Vírgenes de EE. UU.|IL Israel
        IT Italia|JM Jamaica|JP Japón|JE Jersey|JO Jordania|KZ Kazajistán|KE Kenia|KG Kirguistán
        KI Kiribati|XK Kosovo|KW Kuwait|LA Laos|LS Lesoto|LV Letonia|LB Líbano|LR Liberia|LY Libia
        LI Liechtenstein|LT Lituania|LU Luxemburgo|MK Macedonia del Norte|MG Madagascar|MY Malasia
        MW Malaui|MV Maldivas|ML Mali|MT Malta|MA Marruecos|MQ Martinica|MU Mauricio|MR Mauritania
        YT Mayotte|MX México|FM Micronesia|MD Moldavia|MC Mónaco|MN Mongolia|ME Montenegro
        MS Montserrat|MZ Mozambique|MM Myanmar (Birmania)|NA Namibia|NR Nauru|NP Nepal|NI Nicaragua
        NE Níger|NG Nigeria|NU Niue|NO Noruega|NC Nueva Caledonia|NZ Nueva Zelanda|OM Omán
        NL Países Bajos|PK Pakistán|PW Palaos|PA Panamá|PG Papúa Nueva Guinea|PY Paraguay|PE Perú
        PF Polinesia Francesa|PL Polonia|PT Portugal|PR Puerto Rico|HK RAE de Hong Kong (China)
        MO RAE de Macao (China)|GB Reino Unido|CF República Centroafricana
        CD República Democrática del Congo|DO República Dominicana|RE Reunión|RW Ruanda|RO Rumanía
        RU Rusia|EH Sáhara Occidental|WS Samoa|AS Samoa Americana|BL San Bartolomé
        KN San Cristóbal y Nieves|SM San Marino|MF San Martín|PM San Pedro y Miquelón
        VC San Vicente y las Granadinas|SH Santa Elena|LC Santa Lucía|ST Santo Tomé y Príncipe
        SN Senegal|RS Serbia|SC Seychelles|SL Sierra Leona|SG Singapur|SX Sint Maarten|SY Siria
        SO Somalia|LK Sri Lanka|ZA Sudáfrica|SD Sudán|SS Sudán del Sur|SE Suecia|CH Suiza|SR Surinam
        SJ Svalbard y Jan Mayen|TH Tailandia|TW Taiwán|TZ Tanzania|TJ Tayikistán
        IO Territorio Británico del Océano Índico|TF Territorios Australes Franceses
        PS Territorios Palestinos|TL Timor-Leste|TG Togo|TK Tokelau|TO Tonga|TT Trinidad y Tobago
        TA Tristán de Acuña|TN Túnez|TM Turkmenistán|TR Turquía|TV Tuvalu|UA Ucrania|UG Uganda
        UY Uruguay|UZ Uzbekistán|VU Vanuatu|VE Venezuela|VN Vietnam|WF Wallis y Futuna|YE Yemen
        DJ Yibuti|ZM Zambia|ZW Zimbabue
        """)

    static let italian = CountryNames(
        """
        AF Afghanistan|AL Albania|DZ Algeria|AD Andorra|AO Angola|AI Anguilla|AQ Antartide
        AG Antigua e Barbuda|SA Arabia Saudita|AR Argentina|AM Armenia|AW Aruba|AU Australia
        AT Austria|AZ Azerbaigian|BS Bahamas|BH Bahrein|BD Bangladesh|BB Barbados|BE Belgio
        BZ Belize|BJ Benin|BM Bermuda|BT Bhutan|BY Bielorussia|BO Bolivia|BA Bosnia ed Erzegovina
        BW Botswana|BR Brasile|BN Brunei|BG Bulgaria|BF Burkina Faso|BI Burundi|KH Cambogia
        CM Camerun|CA Canada|CV Capo Verde|BQ Caraibi Olandesi|CZ Cechia|TD Ciad|CL Cile|CN Cina
        CY Cipro|VA Città del Vaticano|CO Colombia|KM Comore|CD Congo - Kinshasa
        CG Congo-Brazzaville|KP Corea del Nord|KR Corea del Sud|CI Costa d’Avorio|CR Costa Rica
        HR Croazia|CU Cuba|CW Curaçao|DK Danimarca|DM Dominica|EC Ecuador|EG Egitto|SV El Salvador
        AE Emirati Arabi Uniti|ER Eritrea|EE Estonia|SZ Eswatini|ET Etiopia|FJ Figi|PH Filippine
        FI Finlandia|FR Francia|GA Gabon|GM Gambia|GE Georgia|GS Georgia del Sud e Sandwich Australi
        DE Germania|GH Ghana|JM Giamaica|JP Giappone|GI Gibilterra|DJ Gibuti|JO Giordania|GR Grecia
        GD Grenada|GL Groenlandia|GP Guadalupa|GU Guam|GT Guatemala|GG Guernsey|GN Guinea
        GQ Guinea Equatoriale|GW Guinea-Bissau|GY Guyana|GF Guyana Francese|HT Haiti|HN Honduras
        IN India|ID Indonesia|IR Iran|IQ Iraq|IE Irlanda|IS Islanda|AC Isola Ascensione
        BV Isola Bouvet|CX Isola Christmas|IM Isola di Man|NF Isola Norfolk|AX Isole Åland
        KY Isole Cayman|CC Isole Cocos (Keeling)|CK Isole Cook|FO Isole Fær Øer|FK Isole Falkland
        HM Isole Heard e McDonald|MP Isole Marianne Settentrionali|MH Isole Marshall
        UM Isole Minori Esterne degli Stati Uniti|PN Isole Pitcairn|SB Isole Salomone
        TC Isole Turks e Caicos|VI Isole Vergini Americane|VG Isole Vergini Britanniche|IL Israele
        IT Italia|JE Jersey|KZ Kazakistan|KE Kenya|KG Kirghizistan|KI Kiribati|XK Kosovo|KW Kuwait
        LA Laos|LS Lesotho|LV Lettonia|LB Libano|LR Liberia|LY Libia|LI Liechtenstein|LT Lituania
        LU Lussemburgo|MK Macedonia del Nord|MG Madagascar|MW Malawi|MY Malaysia|MV Maldive|ML Mali
        MT Malta|MA Marocco|MQ Martinica|MR Mauritania|MU Mauritius|YT Mayotte|MX Messico
        FM Micronesia|MD Moldavia|MC Monaco|MN Mongolia|ME Montenegro|MS Montserrat|MZ Mozambico
        MM Myanmar (Birmania)|NA Namibia|NR Nauru|NP Nepal|NI Nicaragua|NE Niger|NG Nigeria|NU Niue
        NO Norvegia|NC Nuova Caledonia|NZ Nuova Zelanda|OM Oman|NL Paesi Bassi|PK Pakistan|PW Palau
        PA Panama|PG Papua Nuova Guinea|PY Paraguay|PE Perù|PF Polinesia Francese|PL Polonia
        PT Portogallo|PR Portorico|QA Qatar|HK RAS di Hong Kong|MO RAS di Macao|GB Regno Unito
        CF Repubblica Centrafricana|DO Repubblica Dominicana|RE Riunione|RO Romania|RW Ruanda
        RU Russia|EH Sahara Occidentale|KN Saint Kitts e Nevis|LC Saint Lucia|MF Saint Martin
        VC Saint Vincent e Grenadine|BL Saint-Barthélemy|PM Saint-Pierre e Miquelon|WS Samoa
        AS Samoa Americane|SM San Marino|SH Sant’Elena|ST São Tomé e Príncipe|SN Senegal|RS Serbia
        SC Seychelles|SL Sierra Leone|SG Singapore|SX Sint Maarten|SY Siria|SK Slovacchia
        SI Slovenia|SO Somalia|ES Spagna|LK Sri Lanka|US Stati Uniti|SS Sud Sudan|ZA Sudafrica
        SD Sudan|SR Suriname|SJ Svalbard e Jan Mayen|SE Svezia|CH Svizzera|TJ Tagikistan|TW Taiwan
        TZ Tanzania|TF Terre Australi Francesi|PS Territori Palestinesi
        IO Territorio Britannico dell’Oceano Indiano|TH Thailandia|TL Timor Est|TG Togo|TK Tokelau
        TO Tonga|TT Trinidad e Tobago|TA Tristan da Cunha|TN Tunisia|TR Turchia|TM Turkmenistan
        TV Tuvalu|UA Ucraina|UG Uganda|HU Ungheria|UY Uruguay|UZ Uzbekistan|VU Vanuatu|VE Venezuela
        VN Vietnam|WF Wallis e Futuna|YE Yemen|ZM Zambia|ZW Zimbabwe
        """)

    static let portuguese = CountryNames(
        """
        AF Afeganistão|ZA África do Sul|AL Albânia|DE Alemanha|AD Andorra|AO Angola|AI Anguila
        AQ Antártida|AG Antígua e Barbuda|SA Arábia Saudita|DZ Argélia|AR Argentina|AM Armênia
        AW Aruba|AU Austrália|AT Áustria|AZ Azerbaijão|BS Bahamas|BD Bangladesh|BB Barbados
        BH Barein|BE Bélgica|BZ Belize|BJ Benin|BM Bermudas|BY Bielorrússia|BO Bolívia
        BA Bósnia e Herzegovina|BW Botsuana|BR Brasil|BN Brunei|BG Bulgária|BF Burquina Faso
        BI Burundi|BT Butão|CV Cabo Verde|CM Camarões|KH Camboja|CA Canadá|QA Catar|KZ Cazaquistão
        TD Chade|CL Chile|CN China|CY Chipre|VA Cidade do Vaticano|CO Colômbia|KM Comores
        CD Congo - Kinshasa|KP Coreia do Norte|KR Coreia do Sul|CI Costa do Marfim|CR Costa Rica
        HR Croácia|CU Cuba|CW Curaçao|DK Dinamarca|DJ Djibuti|DM Dominica|EG Egito|SV El Salvador
        AE Emirados Árabes Unidos|EC Equador|ER Eritreia|SK Eslováquia|SI Eslovênia|ES Espanha
        SZ Essuatíni|US Estados Unidos|EE Estônia|ET Etiópia|FJ Fiji|PH Filipinas|FI Finlândia
        FR França|GA Gabão|GM Gâmbia|GH Gana|GE Geórgia|GI Gibraltar|GD Granada|GR Grécia
        GL Groenlândia|GP Guadalupe|GU Guam|GT Guatemala|GG Guernsey|GY Guiana|GF Guiana Francesa
        GN Guiné|GQ Guiné Equatorial|GW Guiné-Bissau|HT Haiti|HN Honduras|HK Hong Kong, RAE da China
        HU Hungria|YE Iêmen|BV Ilha Bouvet|CX Ilha Christmas|AC Ilha de Ascensão|IM Ilha de Man
        NF Ilha Norfolk|AX Ilhas Aland|KY Ilhas Cayman|CC Ilhas Cocos (Keeling)|CK Ilhas Cook
        FO Ilhas Faroé|GS Ilhas Geórgia do Sul e Sandwich do Sul|HM Ilhas Heard e McDonald
        FK Ilhas Malvinas|MP Ilhas Marianas do Norte|MH Ilhas Marshall
        UM Ilhas Menores Distantes dos EUA|PN Ilhas Pitcairn|SB Ilhas Salomão
        TC Ilhas Turcas e Caicos|VI Ilhas Virgens Americanas|VG Ilhas Virgens Britânicas|IN Índia
        ID Indonésia|IR Irã|IQ Iraque|IE Irlanda|IS Islândia|IL Israel|IT Itália|JM Jamaica|JP Japão
        JE Jersey|JO Jordânia|XK Kosovo|KW Kuwait|LA Laos|LS Lesoto|LV Letônia|LB Líbano|LR Libéria
        LY Líbia|LI Liechtenstein|LT Lituânia|LU Luxemburgo|MO Macau, RAE da China
        MK Macedônia do Norte|MG Madagascar|MY Malásia|MW Malaui|MV Maldivas|ML Mali|MT Malta
        MA Marrocos|MQ Martinica|MU Maurício|MR Mauritânia|YT Mayotte|MX México
        MM Mianmar (Birmânia)|FM Micronésia|MZ Moçambique|MD Moldávia|MC Mônaco|MN Mongólia
        ME Montenegro|MS Montserrat|NA Namíbia|NR Nauru|NP Nepal|NI Nicarágua|NE Níger|NG Nigéria
        NU Niue|NO Noruega|NC Nova Caledônia|NZ Nova Zelândia|OM Omã|NL Países Baixos
        BQ Países Baixos Caribenhos|PW Palau|PA Panamá|PG Papua-Nova Guiné|PK Paquistão|PY Paraguai
        PE Peru|PF Polinésia Francesa|PL Polônia|PR Porto Rico|PT Portugal|KE Quênia|KG Quirguistão
        KI Quiribati|GB Reino Unido|CF República Centro-Africana|CG República do Congo
        DO República Dominicana|RE Reunião|RO Romênia|RW Ruanda|RU Rússia|EH Saara Ocidental
        WS Samoa|AS Samoa Americana|SM San Marino|SH Santa Helena|LC Santa Lúcia|BL São Bartolomeu
        KN São Cristóvão e Névis|MF São Martinho|PM São Pedro e Miquelão|ST São Tomé e Príncipe
        VC São Vicente e Granadinas|SC Seicheles|SN Senegal|SL Serra Leoa|RS Sérvia|SG Singapura
        SX Sint Maarten|SY Síria|SO Somália|LK Sri Lanka|SD Sudão|SS Sudão do Sul|SE Suécia|CH Suíça
        SR Suriname|SJ Svalbard e Jan Mayen|TJ Tadjiquistão|TH Tailândia|TW Taiwan|TZ Tanzânia
        CZ Tchéquia|IO Território Britânico do Oceano Índico|TF Territórios Franceses do Sul
        PS Territórios palestinos|TL Timor-Leste|TG Togo|TK Tokelau|TO Tonga|TT Trinidad e Tobago
        TA Tristão da Cunha|TN Tunísia|TM Turcomenistão|TR Turquia|TV Tuvalu|UA Ucrânia|UG Uganda
        UY Uruguai|UZ Uzbequistão|VU Vanuatu|VE Venezuela|VN Vietnã|WF Wallis e Futuna|ZM Zâmbia
        ZW Zimbábue
        """)

    static let dutch = CountryNames(
        """
        AF Afghanistan|AX Åland|AL Albanië|DZ Algerije|AS Amerikaans-Samoa
        VI Amerikaanse Maagdeneilanden|AD Andorra|AO Angola|AI Anguilla|AQ Antarctica
        AG Antigua en Barbuda|AR Argentinië|AM Armenië|AW Aruba|AC Ascension|AU Australië
        AZ Azerbeidzjan|BS Bahama’s|BH Bahrein|BD Bangladesh|BB Barbados|BY Belarus|BE België
        BZ Belize|BJ Benin|BM Bermuda|BT Bhutan|BO Bolivia|BA Bosnië en Herzegovina|BW Botswana
        BV Bouveteiland|BR Brazilië|IO Brits Indische Oceaanterritorium|VG Britse Maagdeneilanden
        BN Brunei|BG Bulgarije|BF Burkina Faso|BI Burundi|KH Cambodja|CA Canada
        BQ Caribisch Nederland|CF Centraal-Afrikaanse Republiek|CL Chili|CN China|CX Christmaseiland
        CC Cocoseilanden|CO Colombia|KM Comoren|CG Congo-Brazzaville|CD Congo-Kinshasa
        CK Cookeilanden|CR Costa Rica|CU Cuba|CW Curaçao|CY Cyprus|DK Denemarken|DJ Djibouti
        DM Dominica|DO Dominicaanse Republiek|DE Duitsland|EC Ecuador|EG Egypte|SV El Salvador
        GQ Equatoriaal-Guinea|ER Eritrea|EE Estland|SZ Eswatini|ET Ethiopië|FO Faeröer
        FK Falklandeilanden|FJ Fiji|PH Filipijnen|FI Finland|FR Frankrijk|GF Frans-Guyana
        PF Frans-Polynesië|TF Franse Gebieden in de zuidelijke Indische Oceaan|GA Gabon|GM Gambia
        GE Georgië|GH Ghana|GI Gibraltar|GD Grenada|GR Griekenland|GL Groenland|GP Guadeloupe
        GU Guam|GT Guatemala|GG Guernsey|GN Guinee|GW Guinee-Bissau|GY Guyana|HT Haïti
        HM Heard en McDonaldeilanden|HN Honduras|HU Hongarije|HK Hongkong SAR van China|IE Ierland
        IS IJsland|IN India|ID Indonesië|IQ Irak|IR Iran|IM Isle of Man|IL Israël|IT Italië
        CI Ivoorkust|JM Jamaica|JP Japan|YE Jemen|JE Jersey|JO Jordanië|KY Kaaimaneilanden
        CV Kaapverdië|CM Kameroen|KZ Kazachstan|KE Kenia|KG Kirgizië|KI Kiribati
        UM Kleine afgelegen eilanden van de Verenigde Staten|KW Koeweit|XK Kosovo|HR Kroatië|LA Laos
        LS Lesotho|LV Letland|LB Libanon|LR Liberia|LY Libië|LI Liechtenstein|LT Litouwen
        LU Luxemburg|MO Macau SAR van China|MG Madagaskar|MW Malawi|MV Maldiven|MY Maleisië|ML Mali
        MT Malta|MA Marokko|MH Marshalleilanden|MQ Martinique|MR Mauritanië|MU Mauritius|YT Mayotte
        MX Mexico|FM Micronesia|MD Moldavië|MC Monaco|MN Mongolië|ME Montenegro|MS Montserrat
        MZ Mozambique|MM Myanmar (Birma)|NA Namibië|NR Nauru|NL Nederland|NP Nepal|NI Nicaragua
        NC Nieuw-Caledonië|NZ Nieuw-Zeeland|NE Niger|NG Nigeria|NU Niue|KP Noord-Korea
        MK Noord-Macedonië|MP Noordelijke Marianen|NO Noorwegen|NF Norfolk|UG Oeganda|UA Oekraïne
        UZ Oezbekistan|OM Oman|TL Oost-Timor|AT Oostenrijk|PK Pakistan|PW Palau
        PS Palestijnse gebieden|PA Panama|PG Papoea-Nieuw-Guinea|PY Paraguay|PE Peru
        PN Pitcairneilanden|PL Polen|PT Portugal|PR Puerto Rico|QA Qatar|RE Réunion|RO Roemenië
        RU Rusland|RW Rwanda|KN Saint Kitts en Nevis|LC Saint Lucia
        VC Saint Vincent en de Grenadines|BL Saint-Barthélemy|MF Saint-Martin
        PM Saint-Pierre en Miquelon|SB Salomonseilanden|WS Samoa|SM San Marino
        ST Sao Tomé en Principe|SA Saoedi-Arabië|SN Senegal|RS Servië|SC Seychellen|SL Sierra Leone
        SG Singapore|SH Sint-Helena|SX Sint-Maarten|SI Slovenië|SK Slowakije|SD Soedan|SO Somalië
        ES Spanje|SJ Spitsbergen en Jan Mayen|LK Sri Lanka|SR Suriname|SY Syrië|TJ Tadzjikistan
        TW Taiwan|TZ Tanzania|TH Thailand|TG Togo|TK Tokelau|TO Tonga|TT Trinidad en Tobago
        TA Tristan da Cunha|TD Tsjaad|CZ Tsjechië|TN Tunesië|TR Turkije|TM Turkmenistan
        TC Turks- en Caicoseilanden|TV Tuvalu|UY Uruguay|VU Vanuatu|VA Vaticaanstad|VE Venezuela
        GB Verenigd Koninkrijk|AE Verenigde Arabische Emiraten|US Verenigde Staten|VN Vietnam
        WF Wallis en Futuna|EH Westelijke Sahara|ZM Zambia|ZW Zimbabwe|ZA Zuid-Afrika
        GS Zuid-Georgia en Zuidelijke Sandwicheilanden|KR Zuid-Korea|SS Zuid-Soedan|SE Zweden
        CH Zwitserland
        """)

    static let polish = CountryNames(
        """
        AF Afganistan|AL Albania|DZ Algieria|AD Andora|AO Angola|AI Anguilla|AQ Antarktyda
        AG Antigua i Barbuda|SA Arabia Saudyjska|AR Argentyna|AM Armenia|AW Aruba|AU Australia
        AT Austria|AZ Azerbejdżan|BS Bahamy|BH Bahrajn|BD Bangladesz|BB Barbados|BE Belgia|BZ Belize
        BJ Benin|BM Bermudy|BT Bhutan|BY Białoruś|BO Boliwia|BA Bośnia i Hercegowina|BW Botswana
        BR Brazylia|BN Brunei|IO Brytyjskie Terytorium Oceanu Indyjskiego
        VG Brytyjskie Wyspy Dziewicze|BG Bułgaria|BF Burkina Faso|BI Burundi|CL Chile|CN Chiny
        HR Chorwacja|CI Côte d’Ivoire|CW Curaçao|CY Cypr|TD Czad|ME Czarnogóra|CZ Czechy
        UM Dalekie Wyspy Mniejsze Stanów Zjednoczonych|DK Dania|CD Demokratyczna Republika Konga
        DM Dominika|DO Dominikana|DJ Dżibuti|EG Egipt|EC Ekwador|ER Erytrea|EE Estonia|SZ Eswatini
        ET Etiopia|FK Falklandy|FJ Fidżi|PH Filipiny|FI Finlandia|FR Francja
        TF Francuskie Terytoria Południowe i Antarktyczne|GA Gabon|GM Gambia
        GS Georgia Południowa i Sandwich Południowy|GH Ghana|GI Gibraltar|GR Grecja|GD Grenada
        GL Grenlandia|GE Gruzja|GU Guam|GG Guernsey|GY Gujana|GF Gujana Francuska|GP Gwadelupa
        GT Gwatemala|GN Gwinea|GW Gwinea Bissau|GQ Gwinea Równikowa|HT Haiti|ES Hiszpania
        NL Holandia|HN Honduras|IN Indie|ID Indonezja|IQ Irak|IR Iran|IE Irlandia|IS Islandia
        IL Izrael|JM Jamajka|JP Japonia|YE Jemen|JE Jersey|JO Jordania|KY Kajmany|KH Kambodża
        CM Kamerun|CA Kanada|QA Katar|KZ Kazachstan|KE Kenia|KG Kirgistan|KI Kiribati|CO Kolumbia
        KM Komory|CG Kongo|KR Korea Południowa|KP Korea Północna|XK Kosowo|CR Kostaryka|CU Kuba
        KW Kuwejt|LA Laos|LS Lesotho|LB Liban|LR Liberia|LY Libia|LI Liechtenstein|LT Litwa
        LU Luksemburg|LV Łotwa|MK Macedonia Północna|MG Madagaskar|YT Majotta|MW Malawi|MV Malediwy
        MY Malezja|ML Mali|MT Malta|MP Mariany Północne|MA Maroko|MQ Martynika|MR Mauretania
        MU Mauritius|MX Meksyk|FM Mikronezja|MM Mjanma (Birma)|MD Mołdawia|MC Monako|MN Mongolia
        MS Montserrat|MZ Mozambik|NA Namibia|NR Nauru|NP Nepal|BQ Niderlandy Karaibskie|DE Niemcy
        NE Niger|NG Nigeria|NI Nikaragua|NU Niue|NF Norfolk|NO Norwegia|NC Nowa Kaledonia
        NZ Nowa Zelandia|OM Oman|PK Pakistan|PW Palau|PA Panama|PG Papua-Nowa Gwinea|PY Paragwaj
        PE Peru|PN Pitcairn|PF Polinezja Francuska|PL Polska|PR Portoryko|PT Portugalia
        ZA Republika Południowej Afryki|CF Republika Środkowoafrykańska
        CV Republika Zielonego Przylądka|RE Reunion|RU Rosja|RO Rumunia|RW Rwanda
        EH Sahara Zachodnia|KN Saint Kitts i Nevis|LC Saint Lucia|VC Saint Vincent i Grenadyny
        BL Saint-Barthélemy|MF Saint-Martin|PM Saint-Pierre i Miquelon|SV Salwador|WS Samoa
        AS Samoa Amerykańskie|SM San Marino|SN Senegal|RS Serbia|SC Seszele|SL Sierra Leone
        SG Singapur|SX Sint Maarten|SK Słowacja|SI Słowenia|SO Somalia|HK SRA Hongkong (Chiny)
        MO SRA Makau (Chiny)|LK Sri Lanka|US Stany Zjednoczone|SD Sudan|SS Sudan Południowy
        SR Surinam|SJ Svalbard i Jan Mayen|SY Syria|CH Szwajcaria|SE Szwecja|TJ Tadżykistan
        TH Tajlandia|TW Tajwan|TZ Tanzania|PS Terytoria Palestyńskie|TL Timor Wschodni|TG Togo
        TK Tokelau|TO Tonga|TA Tristan da Cunha|TT Trynidad i Tobago|TN Tunezja|TR Turcja
        TM Turkmenistan|TC Turks i Caicos|TV Tuvalu|UG Uganda|UA Ukraina|UY Urugwaj|UZ Uzbekistan
        VU Vanuatu|WF Wallis i Futuna|VA Watykan|VE Wenezuela|HU Węgry|GB Wielka Brytania|VN Wietnam
        IT Włochy|BV Wyspa Bouveta|CX Wyspa Bożego Narodzenia|IM Wyspa Man|SH Wyspa Świętej Heleny
        AC Wyspa Wniebowstąpienia|AX Wyspy Alandzkie|CK Wyspy Cooka
        VI Wyspy Dziewicze Stanów Zjednoczonych|HM Wyspy Heard i McDonalda|CC Wyspy Kokosowe
        MH Wyspy Marshalla|FO Wyspy Owcze|SB Wyspy Salomona|ST Wyspy Świętego Tomasza i Książęca
        ZM Zambia|ZW Zimbabwe|AE Zjednoczone Emiraty Arabskie
        """)
}
