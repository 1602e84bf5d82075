tag: Checkout Sessions

paths:
  /v1/checkout/sessions:
    get:
      operationId: listSessions
      summary: List Checkout Sessions
      x-permission: checkout_sessions:read
      parameters:
        - $ref: "#/components/parameters/limit"
        - {name: starting_after, in: query, schema: {$ref: "#/components/schemas/SessionId"}}
        - {name: ending_before, in: query, schema: {$ref: "#/components/schemas/SessionId"}}
        - $ref: "#/components/parameters/created"
        - {name: customer, in: query, schema: {$ref: "#/components/schemas/CustomerId"}}
        - {name: payment_intent, in: query, schema: {$ref: "#/components/schemas/PaymentIntentId"}}
        - {name: payment_link, in: query, schema: {$ref: "#/components/schemas/PaymentLinkId"}}
        - {name: subscription, in: query, schema: {$ref: "#/components/schemas/SubscriptionId"}}
        - {name: status, in: query, schema: {type: string, enum: [open, complete, expired]}}
        - name: customer_details
          in: query
          style: deepObject
          explode: true
          schema: {type: object, additionalProperties: false, properties: {email: {type: string}}}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/ExpandCheckout"}
      responses:
        "200": {$ref: "#/components/responses/SessionList"}
        "403": {$ref: "#/components/responses/Forbidden"}
    post:
      operationId: createSession
      summary: Create a Checkout Session
      x-permission: checkout_sessions:write
      x-manual: [docs/reference/api/checkout.md#sessions]
      x-example:
        - mode=payment
        - line_items[0][price]=PRICE_ID
        - line_items[0][quantity]=1
        - success_url=https://shop.example/thanks
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema: {$ref: "#/components/schemas/SessionParameters"}
            encoding:
              custom_fields: {style: deepObject, explode: true}
              shipping_address_collection: {style: deepObject, explode: true}
              line_items: {style: deepObject, explode: true}
              metadata: {style: deepObject, explode: true}
              payment_intent_data: {style: deepObject, explode: true}
              setup_intent_data: {style: deepObject, explode: true}
              subscription_data: {style: deepObject, explode: true}
              discounts: {style: deepObject, explode: true}
              customer_update: {style: deepObject, explode: true}
              payment_method_types: {style: deepObject, explode: true}
              allowed_payment_method_types: {style: deepObject, explode: true}
              automatic_tax: {style: deepObject, explode: true}
              invoice_creation: {style: deepObject, explode: true}
              phone_number_collection: {style: deepObject, explode: true}
              tax_id_collection: {style: deepObject, explode: true}
              payment_method_options: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/Session"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/checkout/sessions/{id}:
    get:
      operationId: getSession
      summary: Retrieve a Checkout Session
      x-permission: checkout_sessions:read
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/SessionId"}}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/ExpandCheckout"}
      responses:
        "200": {$ref: "#/components/responses/Session"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: updateSession
      summary: Update a Checkout Session
      x-permission: checkout_sessions:write
      x-manual: [docs/reference/api/checkout.md#updates]
      x-example: ["metadata[order]=6735"]
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/SessionId"}}
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema: {$ref: "#/components/schemas/SessionChange"}
            encoding:
              line_items: {style: deepObject, explode: true}
              metadata: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/Session"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/checkout/sessions/{id}/expire:
    post:
      operationId: expireSession
      summary: Expire a Checkout Session
      x-permission: checkout_sessions:write
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/SessionId"}}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/ExpandCheckout"}
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      responses:
        "200": {$ref: "#/components/responses/Session"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/checkout/sessions/{id}/line_items:
    get:
      operationId: listSessionLineItems
      summary: List a Checkout Session's line items
      x-permission: checkout_sessions:read
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/SessionId"}}
        - $ref: "#/components/parameters/limit"
        - {name: starting_after, in: query, schema: {$ref: "#/components/schemas/LineItemId"}}
        - {name: ending_before, in: query, schema: {$ref: "#/components/schemas/LineItemId"}}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/ExpandCheckout"}
      responses:
        "200": {$ref: "#/components/responses/LineItemList"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}

  /v1/payment_pages/{id}:
    get:
      operationId: getPaymentPage
      summary: Retrieve a payment page
      description: Returns the URL of an open Checkout Session.
      x-manual: [docs/reference/api/publishable-keys.md#routes]
      security: [{publishable: []}]
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/PaymentPage"}
        "404": {$ref: "#/components/responses/NotFound"}

components:
  responses:
    Session:
      description: Checkout session.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Session"}}
    SessionList:
      description: Checkout session list.
      content:
        application/json: {schema: {$ref: "#/components/schemas/SessionList"}}
    PaymentPage:
      description: Payment page.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PaymentPage"}}

  schemas:
    PaymentPage:
      type: object
      required: [object, url]
      properties:
        object: {const: payment_page}
        url: {type: string}

    SessionId: {type: string, pattern: '^cs_(test|live)_[0-9a-v]{3}[0-9A-Za-z]{14}$'}

    SetupIntentData:
      type: object
      additionalProperties: false
      properties:
        description: {$ref: "#/components/schemas/ShortText"}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}

    SessionSubscriptionData:
      description: At most one of `billing_cycle_anchor`, `trial_end` and `trial_period_days`.
      type: object
      additionalProperties: false
      properties:
        billing_cycle_anchor: {$ref: "#/components/schemas/BillingTime"}
        billing_mode:
          type: object
          additionalProperties: false
          required: [type]
          properties:
            type: {type: string, enum: [classic, flexible]}
        default_tax_rates: {$ref: "#/components/schemas/TaxRateIdList"}
        description: {type: string, maxLength: 500}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}
        proration_behavior: {type: string, enum: [create_prorations, none]}
        trial_end: {$ref: "#/components/schemas/BillingTime"}
        trial_from_plan: {type: boolean}
        trial_period_days: {type: integer, minimum: 0, maximum: 730}
        trial_settings: {$ref: "#/components/schemas/TrialEndSettings"}

    SessionDiscount:
      type: object
      additionalProperties: false
      properties:
        coupon: {type: [string, "null"]}
        promotion_code: {type: [string, "null"]}

    SessionParameters:
      description: >-
        The modes `payment` and `subscription` need `line_items`, and `setup` has none. Only
        `subscription` takes recurring prices and tax rates, and `setup` takes no `discounts`.
      type: object
      additionalProperties: false
      required: [mode]
      properties:
        mode: {type: string, enum: [payment, setup, subscription]}
        line_items:
          type: array
          minItems: 1
          maxItems: 100
          items: {$ref: "#/components/schemas/LineItemParameter"}
        currency: {$ref: "#/components/schemas/CurrencyParameter"}
        customer_creation: {type: string, enum: [always, if_required]}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}
        payment_intent_data: {$ref: "#/components/schemas/PaymentIntentData"}
        payment_method_types:
          type: array
          items:
            type: string
            enum: [card, pix, sepa_debit, ideal, alipay, wechat_pay, upi, mobile_money]
        submit_type: {type: string, enum: [auto, book, donate, pay, subscribe]}
        billing_address_collection: {type: string, enum: [auto, required]}
        custom_fields: {$ref: "#/components/schemas/CustomFieldsParameter"}
        shipping_address_collection: {$ref: "#/components/schemas/ShippingCountries"}
        automatic_tax: {$ref: "#/components/schemas/Disabled"}
        invoice_creation: {$ref: "#/components/schemas/Disabled"}
        phone_number_collection: {$ref: "#/components/schemas/PhoneCollection"}
        tax_id_collection: {$ref: "#/components/schemas/Disabled"}
        payment_method_options: {$ref: "#/components/schemas/DefaultMethodOptions"}
        expand: {$ref: "#/components/schemas/ExpandCheckout"}
        setup_intent_data: {$ref: "#/components/schemas/SetupIntentData"}
        allow_promotion_codes: {type: boolean}
        payment_method_collection: {type: string, enum: [always, if_required]}
        subscription_data: {$ref: "#/components/schemas/SessionSubscriptionData"}
        discounts:
          type: array
          maxItems: 1
          items: {$ref: "#/components/schemas/SessionDiscount"}
        customer_update:
          description: The page's entries that replace those of `customer` on completion.
          type: object
          additionalProperties: false
          properties:
            address: {type: string, enum: [auto, never]}
            name: {type: string, enum: [auto, never]}
            shipping: {type: string, enum: [auto, never]}
        allowed_payment_method_types:
          type: array
          items:
            type: string
            enum: [card, pix, sepa_debit, ideal, alipay, wechat_pay, upi, mobile_money]
        payment_method_configuration: {type: string}
        success_url: {$ref: "#/components/schemas/PageURL"}
        cancel_url: {$ref: "#/components/schemas/PageURL"}
        client_reference_id: {type: string, maxLength: 200}
        customer: {$ref: "#/components/schemas/CustomerParameter"}
        customer_email: {$ref: "#/components/schemas/EmailParameter"}
        expires_at:
          description: From 30 minutes to 24 hours ahead.
          type: integer
        locale:
          type: string
          enum: [auto, ar, bg, cs, da, de, el, en, en-GB, es, es-419, et, fi, fil, fr, fr-CA, he,
            hi-IN, hr, hu, id, it, ja, ko, lt, lv, ms, mt, nb, nl, pl, pt, pt-BR, ro, ru, sk, sl,
            sv, th, tr, vi, zh, zh-HK, zh-TW, hi, sw]
        ui_mode: {type: string, enum: [hosted, hosted_page]}

    LineItemChange:
      description: A line that stays has its `id`; a new one has a price and a quantity.
      type: object
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/LineItemId"}
        price: {type: string}
        price_data:
          description: One of the two amounts, and either `product` or `product_data`.
          type: object
          additionalProperties: false
          required: [currency]
          properties:
            currency: {$ref: "#/components/schemas/CurrencyParameter"}
            unit_amount: {type: integer, minimum: 0, maximum: 999999999999}
            unit_amount_decimal: {type: string}
            product: {type: string}
            product_data: {$ref: "#/components/schemas/ProductData"}
        quantity: {type: integer, minimum: 1, maximum: 999999}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}

    SessionChange:
      type: object
      additionalProperties: false
      properties:
        line_items:
          type: array
          minItems: 1
          maxItems: 100
          items: {$ref: "#/components/schemas/LineItemChange"}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}
        expand: {$ref: "#/components/schemas/ExpandCheckout"}

    ShippingDetails:
      type: object
      additionalProperties: false
      required: [address, name]
      properties:
        address: {$ref: "#/components/schemas/Address"}
        name: {type: string}

    CollectedInformation:
      type: object
      additionalProperties: false
      required: [business_name, individual_name, shipping_details]
      properties:
        business_name: {type: "null"}
        individual_name: {type: "null"}
        shipping_details: {$ref: "#/components/schemas/ShippingDetails"}

    SessionCustomer:
      type: object
      additionalProperties: false
      required: [address, email, name, phone, tax_exempt, tax_ids]
      properties:
        address: {anyOf: [{$ref: "#/components/schemas/Address"}, {type: "null"}]}
        email: {type: [string, "null"]}
        name: {type: [string, "null"]}
        phone: {type: [string, "null"]}
        tax_exempt: {type: string, enum: [none]}
        tax_ids: {type: array, maxItems: 0}

    Session:
      type: object
      additionalProperties: false
      required: [id, object, amount_subtotal, amount_total, cancel_url, client_reference_id,
        created, currency, customer, customer_creation, customer_details, customer_email,
        expires_at, livemode, locale, metadata, mode, payment_intent, payment_link, setup_intent,
        payment_status, status, submit_type, success_url, total_details, ui_mode, url,
        automatic_tax, phone_number_collection, tax_id_collection, custom_fields, shipping_options,
        custom_text, payment_method_types, consent_collection, invoice_creation,
        payment_method_options, shipping_address_collection, adaptive_pricing, after_expiration,
        allow_promotion_codes, billing_address_collection, client_secret, collected_information,
        consent, currency_conversion, customer_account, discounts, invoice, origin_context,
        payment_method_collection, payment_method_configuration_details, permissions,
        recovered_from, saved_payment_method_options, shipping_cost, subscription, wallet_options]
      properties:
        id: {$ref: "#/components/schemas/SessionId"}
        object: {type: string, enum: [checkout.session]}
        amount_subtotal: {type: [integer, "null"]}
        amount_total: {type: [integer, "null"]}
        cancel_url: {type: [string, "null"]}
        client_reference_id: {type: [string, "null"]}
        created: {$ref: "#/components/schemas/Time"}
        currency: {type: [string, "null"]}
        customer: {$ref: "#/components/schemas/ExpandableCustomer"}
        customer_creation: {type: [string, "null"], enum: [always, if_required, null]}
        customer_details: {anyOf: [{$ref: "#/components/schemas/SessionCustomer"}, {type: "null"}]}
        customer_email: {type: [string, "null"]}
        expires_at: {$ref: "#/components/schemas/Time"}
        line_items: {$ref: "#/components/schemas/LineItemList"}
        livemode: {type: boolean}
        locale: {type: [string, "null"]}
        metadata: {$ref: "#/components/schemas/Metadata"}
        mode: {type: string, enum: [payment, setup, subscription]}
        payment_intent:
          anyOf:
            - $ref: "#/components/schemas/PaymentIntentId"
            - $ref: "#/components/schemas/PaymentIntent"
            - {type: "null"}
        payment_link:
          anyOf:
            - $ref: "#/components/schemas/PaymentLinkId"
            - $ref: "#/components/schemas/PaymentLink"
            - {type: "null"}
        setup_intent:
          anyOf:
            - $ref: "#/components/schemas/SetupIntentId"
            - $ref: "#/components/schemas/SetupIntent"
            - {type: "null"}
        payment_status: {type: string, enum: [no_payment_required, paid, unpaid]}
        status: {type: string, enum: [open, complete, expired]}
        submit_type: {type: [string, "null"], enum: [auto, book, donate, pay, subscribe, null]}
        success_url: {type: [string, "null"]}
        total_details:
          type: [object, "null"]
          additionalProperties: {type: integer}
          properties:
            breakdown: {type: object, additionalProperties: {type: array}}
        ui_mode: {type: string, enum: [hosted_page]}
        url: {type: [string, "null"]}
        automatic_tax: {$ref: "#/components/schemas/Disabled"}
        phone_number_collection: {$ref: "#/components/schemas/PhoneCollection"}
        tax_id_collection: {$ref: "#/components/schemas/TaxIdCollection"}
        custom_fields: {type: array, items: {$ref: "#/components/schemas/CustomField"}}
        shipping_options: {type: array, maxItems: 0}
        custom_text: {type: object, additionalProperties: {type: "null"}}
        payment_method_types:
          type: array
          items:
            type: string
            enum: [card, pix, sepa_debit, ideal, alipay, wechat_pay, upi, mobile_money]
        consent_collection: {type: "null"}
        invoice_creation: {type: "null"}
        payment_method_options: {type: "null"}
        shipping_address_collection:
          anyOf: [{$ref: "#/components/schemas/ShippingCountries"}, {type: "null"}]
        adaptive_pricing: {type: "null"}
        after_expiration: {type: "null"}
        allow_promotion_codes: {type: [boolean, "null"]}
        billing_address_collection: {type: [string, "null"], enum: [required, null]}
        client_secret: {type: "null"}
        collected_information:
          anyOf: [{$ref: "#/components/schemas/CollectedInformation"}, {type: "null"}]
        consent: {type: "null"}
        currency_conversion: {type: "null"}
        customer_account: {type: "null"}
        discounts: {type: [array, "null"], items: {$ref: "#/components/schemas/SessionDiscount"}}
        invoice:
          anyOf:
            - $ref: "#/components/schemas/InvoiceId"
            - $ref: "#/components/schemas/Invoice"
            - {type: "null"}
        origin_context: {type: "null"}
        payment_method_collection: {type: [string, "null"], enum: [always, if_required, null]}
        payment_method_configuration_details: {type: "null"}
        permissions: {type: "null"}
        recovered_from: {type: "null"}
        saved_payment_method_options: {type: "null"}
        shipping_cost: {type: "null"}
        subscription:
          anyOf:
            - $ref: "#/components/schemas/SubscriptionId"
            - $ref: "#/components/schemas/Subscription"
            - {type: "null"}
        wallet_options: {type: "null"}

    SessionList:
      type: object
      additionalProperties: false
      required: [object, data, has_more, url]
      properties:
        object: {type: string, enum: [list]}
        data: {type: array, items: {$ref: "#/components/schemas/Session"}}
        has_more: {type: boolean}
        url: {type: string}
