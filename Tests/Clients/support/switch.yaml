# An operator's file for a host that Sunny does not ship: `Switch` of iso8583_dialects.py.

frame: { length: binary2, header_text: ISO026000050, trailer: "03" }
encoding: { type: ascii, bitmap: hex, digits: ascii, text: ascii, bytes: hex, prefix: ascii }
time_zone: America/Sao_Paulo

fields:
  3: n6
  4: n12
  7: n10
  11-12: n6
  13: n4
  32: n..11
  35: z..37
  37: an12
  38: an6
  39: an2
  41: ans16
  42: ans15
  44: ans..25
  49: n3
  64: b8
  70: n3
  95: { format: ans42, positional: { amount: n12, rest: ans30 } }
  127:
    format: b......999999
    encoding: binary
    bitmap: binary
    bitmapped: { 2: ans..32, 9: ans...255, 10: ans4, 11: ans..32 }
  128: b8

messages:
  common:
    3: "000000"
    4: $amount
    7: $time.MMDDhhmmss
    11: $stan
    12: $local_time.hhmmss
    13: $local_time.MMDD
    32: $acquirer_id
    41: $terminal
    42: $merchant_number
    49: $currency
    127.9: REF=$reference;
  authorize:
    type: "0100"
    fields:
      35: $card_number=$expiry.YYMM
      127.2: 0100$stan$time.MMDDhhmmss
      127.10: $cvc
  sale: { like: authorize, type: "0200", fields: { 127.2: 0200$stan$time.MMDDhhmmss } }
  verify: { like: authorize, fields: { 3: "380000" } }
  capture:
    type: "0220"
    repeat: "0221"
    fields:
      37: $host_reference
      127.2: 0220$stan$time.MMDDhhmmss
      127.11: $original.type$original.stan$original.time.MMDDhhmmss
  refund:
    like: capture
    type: "0200"
    repeat: "0201"
    fields: { 3: "200000", 127.2: 0200$stan$time.MMDDhhmmss }
  reverse:
    like: capture
    type: "0420"
    repeat: "0421"
    fields: { 127.2: 0420$stan$time.MMDDhhmmss }
  release: { like: reverse, fields: { 95.amount: $remaining_amount } }
  sign_on:
    type: "0800"
    fields: { 7: $time.MMDDhhmmss, 11: $stan, 70: "001" }
  echo: { like: sign_on, fields: { 70: "301" } }

answers:
  match: [11, 41]
  echoed: [3, 4, 7, 11, 41, 42, 49, 70]
  confirm: [4, 49]
  code: 39
  approval_code: 38
  host_reference: 37
  cvc_result: { in: 44, pass: M, fail: N }

codes:
  approved: ["00"]
  unknown: ["68", "96"]
  declined: { "50": "05", "76": "51", "52": "54", "56": "58", "57": "03" }

reversals: { host_remembers: true }

mac: { algorithm: retail, covers: message, bytes: 4, network: true }
