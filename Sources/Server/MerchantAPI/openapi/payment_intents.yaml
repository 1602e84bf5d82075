tag: Payment intents

paths:
  /v1/payment_intents:
    get:
      operationId: listPaymentIntents
      summary: List payment intents
      x-permission: payment_intents:read
      parameters:
        - name: customer
          in: query
          description: Returns only those that belong to the customer with this id.
          schema: {$ref: "#/components/schemas/CustomerId"}
        - $ref: "#/components/parameters/limit"
        - {name: starting_after, in: query, schema: {$ref: "#/components/schemas/PaymentIntentId"}}
        - {name: ending_before, in: query, schema: {$ref: "#/components/schemas/PaymentIntentId"}}
        - $ref: "#/components/parameters/created"
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/ExpandPaymentIntentList"}
      responses:
        "200": {$ref: "#/components/responses/PaymentIntentList"}
        "403": {$ref: "#/components/responses/Forbidden"}
    post:
      operationId: createPaymentIntent
      summary: Create a payment intent
      description: With `confirm`, it also takes the parameters of `/confirm`.
      x-permission: payment_intents:write
      x-manual: [docs/reference/api/payments.md#authorization-holds]
      x-example: [amount=2000, currency=usd, payment_method=pm_card_visa, confirm=true]
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              required: [amount, currency]
              not: {required: [payment_method, payment_method_data]}
              dependentRequired:
                return_url: [confirm]
                off_session: [confirm]
                error_on_requires_action: [confirm]
                radar_options: [confirm]
              properties:
                amount: {$ref: "#/components/schemas/ChargeAmount"}
                currency: {$ref: "#/components/schemas/CurrencyParameter"}
                confirm:
                  description: >-
                    True attempts the payment in this request, and so needs a payment method.
                  type: boolean
                  default: false
                capture_method:
                  description: >-
                    `manual` only holds the amount on a card, for up to seven days, until you
                    capture it. Both other values collect it at once.
                  type: string
                  enum: [automatic, automatic_async, manual]
                  default: automatic
                confirmation_method:
                  description: >-
                    With `manual`, only your server may confirm. It has to confirm again after
                    Sunny's test challenge, but not after a processor's.
                  type: string
                  enum: [automatic, manual]
                payment_method: {$ref: "#/components/schemas/PaymentMethodParameter"}
                payment_method_data:
                  description: >-
                    Creates the payment method in this request, in place of `payment_method`.
                  $ref: "#/components/schemas/ConfirmedMethodData"
                payment_method_options:
                  description: >-
                    Settings for single payment methods. Each applies only if the payer uses that
                    method.
                  type: object
                  additionalProperties: false
                  properties:
                    pix: {$ref: "#/components/schemas/PixOptions"}
                    sepa_debit: {$ref: "#/components/schemas/DebitOptions"}
                    wechat_pay: {$ref: "#/components/schemas/WeChatOptions"}
                    card:
                      description: Applies when a card pays, for example to 3-D Secure.
                      type: object
                      additionalProperties: false
                      properties:
                        request_incremental_authorization:
                          description: >-
                            `if_available` asks for a hold that `/increment_authorization` can
                            raise. The charge shows whether it was granted.
                          $ref: "#/components/schemas/HoldOption"
                        request_multicapture:
                          description: >-
                            `if_available` asks for a hold that you can capture in parts, with
                            `final_capture=false`.
                          $ref: "#/components/schemas/HoldOption"
                        request_overcapture:
                          description: >-
                            `if_available` asks for the right to capture up to 15 % more than the
                            hold.
                          $ref: "#/components/schemas/HoldOption"
                        moto:
                          description: >-
                            True marks a card that you took by mail or telephone, which gets no
                            challenge. Only in a request that confirms.
                          type: boolean
                        request_three_d_secure: {$ref: "#/components/schemas/ChallengeRequest"}
                        three_d_secure: {$ref: "#/components/schemas/ThreeDSecureResult"}
                        mit_exemption: {$ref: "#/components/schemas/StoredElsewhere"}
                payment_method_types:
                  description: >-
                    The methods that may pay, in place of an automatic choice. One that does not fit
                    the currency, the amount or the other terms is an error.
                  type: array
                  items: {$ref: "#/components/schemas/MethodType"}
                automatic_payment_methods:
                  description: >-
                    Lets Sunny choose the methods, which is the default with a `Stripe-Version` from
                    2023-08-16 on. Excludes `payment_method_types`.
                  type: object
                  additionalProperties: false
                  required: [enabled]
                  properties:
                    enabled:
                      description: >-
                        True accepts cards, and each method that you have switched on and that fits
                        the payment.
                      type: boolean
                    allow_redirects:
                      description: >-
                        `never` leaves out `ideal` and `alipay`. With `always`, a confirmation needs
                        a `return_url`.
                      type: string
                      enum: [always, never]
                      default: always
                customer:
                  description: >-
                    The customer who pays. Required with a payment method that is attached to one.
                  $ref: "#/components/schemas/CustomerParameter"
                shipping: {$ref: "#/components/schemas/ShippingParameter"}
                description:
                  description: >-
                    Says what is bought. The search finds it, and a receipt without line items shows
                    it.
                  $ref: "#/components/schemas/ShortText"
                metadata: {$ref: "#/components/schemas/MetadataParameter"}
                receipt_email:
                  description: >-
                    The payer's e-mail address, for searches and fraud rules. It gets the receipt
                    if the mail settings have receipts on.
                  $ref: "#/components/schemas/EmailParameter"
                setup_future_usage: {$ref: "#/components/schemas/FutureUsageParameter"}
                statement_descriptor: {$ref: "#/components/schemas/StatementDescriptor"}
                statement_descriptor_suffix: {$ref: "#/components/schemas/StatementSuffix"}
                return_url:
                  description: >-
                    The payer's browser returns here from a challenge, a bank or a processor's page.
                    Only with `confirm=true`.
                  $ref: "#/components/schemas/ReturnURL"
                off_session: {$ref: "#/components/schemas/OffSession"}
                error_on_requires_action:
                  description: >-
                    True declines a card that needs a challenge, instead of waiting in
                    `requires_action`. Applies to a request that confirms.
                  type: boolean
                radar_options: {$ref: "#/components/schemas/RadarOptions"}
                mandate_data: {$ref: "#/components/schemas/MandateData"}
                mandate:
                  description: >-
                    Optional for a SEPA debit, in a request that confirms. It must be the mandate of
                    the `payment_method` beside it.
                  $ref: "#/components/schemas/MandateId"
                payment_method_configuration:
                  description: >-
                    The id of your one method configuration. Automatic methods follow it, also if
                    you omit this.
                  type: string
                use_stripe_sdk:
                  description: >-
                    Has no effect: the presence of `return_url` decides the type of a challenge's
                    `next_action`.
                  type: boolean
                expand: {$ref: "#/components/schemas/ExpandPaymentIntent"}
                allowed_payment_method_types: {$ref: "#/components/schemas/AllowedTypes"}
            encoding:
              allowed_payment_method_types: {style: deepObject, explode: true}
              mandate_data: {style: deepObject, explode: true}
              radar_options: {style: deepObject, explode: true}
              payment_method_data: {style: deepObject, explode: true}
              payment_method_options: {style: deepObject, explode: true}
              payment_method_types: {style: deepObject, explode: true}
              automatic_payment_methods: {style: deepObject, explode: true}
              shipping: {style: deepObject, explode: true}
              metadata: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/PaymentIntent"}
        "402": {$ref: "#/components/responses/CardError"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/KeyInUse"}
        "421": {$ref: "#/components/responses/Misdirected"}

  /v1/payment_intents/{id}:
    get:
      operationId: getPaymentIntent
      summary: Retrieve a payment intent
      x-permission: payment_intents:read
      parameters:
        - $ref: "#/components/parameters/paymentIntentId"
        - name: client_secret
          in: query
          description: >-
            A publishable key needs it to read the intent. With a secret key it is optional, and
            must match.
          schema: {type: string, minLength: 1}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/ExpandPaymentIntent"}
      responses:
        "200": {$ref: "#/components/responses/PaymentIntent"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: updatePaymentIntent
      summary: Update a payment intent
      description: >-
        `description`, `metadata`, `receipt_email` and `shipping` can change at any time.
      x-permission: payment_intents:write
      x-example: ["metadata[order]=6735"]
      parameters:
        - $ref: "#/components/parameters/paymentIntentId"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              not: {required: [payment_method, payment_method_data]}
              properties:
                amount: {$ref: "#/components/schemas/ChargeAmount"}
                currency: {$ref: "#/components/schemas/CurrencyParameter"}
                payment_method: {$ref: "#/components/schemas/PaymentMethodParameter"}
                payment_method_data:
                  description: >-
                    Creates the payment method in this request, in place of `payment_method`.
                  $ref: "#/components/schemas/PaymentMethodData"
                customer:
                  description: >-
                    The customer who pays. Required with a payment method that is attached to one.
                  $ref: "#/components/schemas/CustomerParameter"
                shipping: {$ref: "#/components/schemas/ShippingParameter"}
                description:
                  description: >-
                    Says what is bought. The search finds it, and a receipt without line items shows
                    it.
                  $ref: "#/components/schemas/ShortText"
                metadata: {$ref: "#/components/schemas/MetadataParameter"}
                receipt_email:
                  description: >-
                    The payer's e-mail address, for searches and fraud rules. It gets the receipt
                    if the mail settings have receipts on.
                  $ref: "#/components/schemas/EmailParameter"
                setup_future_usage: {$ref: "#/components/schemas/FutureUsageParameter"}
                capture_method:
                  description: >-
                    `manual` only holds the amount on a card, for up to seven days, until you
                    capture it. Both other values collect it at once.
                  type: string
                  enum: [automatic, automatic_async, manual]
                statement_descriptor: {$ref: "#/components/schemas/StatementDescriptor"}
                statement_descriptor_suffix: {$ref: "#/components/schemas/StatementSuffix"}
                expand: {$ref: "#/components/schemas/ExpandPaymentIntent"}
                payment_method_options:
                  description: >-
                    Settings for single payment methods. Each applies only if the payer uses that
                    method.
                  $ref: "#/components/schemas/DefaultMethodOptions"
                payment_method_types:
                  description: >-
                    The methods that may pay, in place of an automatic choice. One that does not fit
                    the currency, the amount or the other terms is an error.
                  type: array
                  items: {$ref: "#/components/schemas/MethodType"}
                allowed_payment_method_types: {$ref: "#/components/schemas/AllowedTypes"}
            encoding:
              allowed_payment_method_types: {style: deepObject, explode: true}
              payment_method_types: {style: deepObject, explode: true}
              payment_method_options: {style: deepObject, explode: true}
              payment_method_data: {style: deepObject, explode: true}
              shipping: {style: deepObject, explode: true}
              metadata: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/PaymentIntent"}
        "402": {$ref: "#/components/responses/CardError"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}
        "421": {$ref: "#/components/responses/Misdirected"}

  /v1/payment_intents/{id}/cancel:
    post:
      operationId: cancelPaymentIntent
      summary: Cancel a payment intent
      x-permission: payment_intents:write
      parameters:
        - $ref: "#/components/parameters/paymentIntentId"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              properties:
                cancellation_reason:
                  description: >-
                    For your records: the canceled intent and its event show it.
                  type: string
                  enum: [duplicate, fraudulent, requested_by_customer, abandoned]
                expand: {$ref: "#/components/schemas/ExpandPaymentIntent"}
            encoding: {expand: {style: deepObject, explode: true}}
      responses:
        "200": {$ref: "#/components/responses/PaymentIntent"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/payment_intents/{id}/capture:
    post:
      operationId: capturePaymentIntent
      summary: Capture a payment intent
      x-permission: payment_intents:write
      x-example: [amount_to_capture=1500]
      parameters:
        - $ref: "#/components/parameters/paymentIntentId"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              properties:
                amount_to_capture:
                  description: >-
                    The part of the hold to collect, in minor units. By default all of it.
                  $ref: "#/components/schemas/PositiveAmount"
                final_capture:
                  description: >-
                    False keeps the rest of the hold for further captures, and needs
                    `request_multicapture`. True releases the rest.
                  type: boolean
                  default: true
                metadata: {$ref: "#/components/schemas/MetadataParameter"}
                expand: {$ref: "#/components/schemas/ExpandPaymentIntent"}
            encoding:
              metadata: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/PaymentIntent"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/payment_intents/{id}/confirm:
    post:
      operationId: confirmPaymentIntent
      summary: Confirm a payment intent
      description: >-
        `capture_method`, `receipt_email`, `setup_future_usage` and `shipping` work as in an update.
      x-permission: payment_intents:write
      x-manual:
        - docs/reference/api/payment-methods.md#mandates
        - docs/reference/api/fraud.md#payer-data
      x-example: [payment_method=pm_card_visa]
      parameters:
        - $ref: "#/components/parameters/paymentIntentId"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              not: {required: [payment_method, payment_method_data]}
              properties:
                payment_method: {$ref: "#/components/schemas/PaymentMethodParameter"}
                payment_method_data:
                  description: >-
                    Creates the payment method in this request, in place of `payment_method`.
                  $ref: "#/components/schemas/ConfirmedMethodData"
                return_url:
                  description: >-
                    The payer's browser returns here from a challenge, a bank or a processor's page.
                    Sunny adds the intent's id, its client secret and `redirect_status`.
                  $ref: "#/components/schemas/ReturnURL"
                off_session: {$ref: "#/components/schemas/OffSession"}
                error_on_requires_action:
                  description: >-
                    True declines a card that needs a challenge, instead of waiting in
                    `requires_action`. Applies to a request that confirms.
                  type: boolean
                radar_options: {$ref: "#/components/schemas/RadarOptions"}
                mandate_data: {$ref: "#/components/schemas/MandateData"}
                mandate:
                  description: >-
                    Optional for a SEPA debit, in a request that confirms. It must be the mandate of
                    the `payment_method` beside it.
                  $ref: "#/components/schemas/MandateId"
                capture_method:
                  description: >-
                    `manual` only holds the amount on a card, for up to seven days, until you
                    capture it. Both other values collect it at once.
                  type: string
                  enum: [automatic, automatic_async, manual]
                receipt_email:
                  description: >-
                    The payer's e-mail address, for searches and fraud rules. It gets the receipt
                    if the mail settings have receipts on.
                  $ref: "#/components/schemas/EmailParameter"
                setup_future_usage: {$ref: "#/components/schemas/FutureUsageParameter"}
                shipping: {$ref: "#/components/schemas/ShippingParameter"}
                use_stripe_sdk:
                  description: >-
                    Has no effect: the presence of `return_url` decides the type of a challenge's
                    `next_action`.
                  type: boolean
                expand: {$ref: "#/components/schemas/ExpandPaymentIntent"}
                payment_method_options:
                  description: >-
                    Settings for single payment methods. Each applies only if the payer uses that
                    method.
                  type: object
                  additionalProperties: false
                  properties:
                    pix: {$ref: "#/components/schemas/PixOptions"}
                    sepa_debit: {$ref: "#/components/schemas/DebitOptions"}
                    wechat_pay: {$ref: "#/components/schemas/WeChatOptions"}
                    card:
                      description: Applies when a card pays, for example to 3-D Secure.
                      type: object
                      additionalProperties: false
                      properties:
                        moto:
                          description: >-
                            True marks a card that you took by mail or telephone, which gets no
                            challenge. Only in a request that confirms.
                          type: boolean
                        request_three_d_secure: {$ref: "#/components/schemas/ChallengeRequest"}
                        three_d_secure: {$ref: "#/components/schemas/ThreeDSecureResult"}
                        mit_exemption: {$ref: "#/components/schemas/StoredElsewhere"}
            encoding:
              mandate_data: {style: deepObject, explode: true}
              payment_method_options: {style: deepObject, explode: true}
              shipping: {style: deepObject, explode: true}
              radar_options: {style: deepObject, explode: true}
              payment_method_data: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/PaymentIntent"}
        "402": {$ref: "#/components/responses/CardError"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}
        "421": {$ref: "#/components/responses/Misdirected"}

  /v1/payment_intents/{id}/increment_authorization:
    post:
      operationId: incrementAuthorization
      summary: Increment an authorization
      x-permission: payment_intents:write
      x-example: [amount=2500]
      parameters:
        - $ref: "#/components/parameters/paymentIntentId"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              required: [amount]
              properties:
                amount:
                  description: The hold's new total in minor units, and not the difference.
                  $ref: "#/components/schemas/PositiveAmount"
                expand: {$ref: "#/components/schemas/ExpandPaymentIntent"}
            encoding: {expand: {style: deepObject, explode: true}}
      responses:
        "200": {$ref: "#/components/responses/PaymentIntent"}
        "402": {$ref: "#/components/responses/CardError"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/payment_intents/search:
    get:
      operationId: searchPaymentIntents
      summary: Search payment intents
      x-permission: payment_intents:read
      x-manual: [docs/reference/api/search.md]
      x-example: [query=amount>1000]
      parameters:
        - name: query
          in: query
          required: true
          schema: {$ref: "#/components/schemas/PaymentIntentQuery"}
        - $ref: "#/components/parameters/limit"
        - name: page
          in: query
          description: The `next_page` of the previous response, to continue the same search.
          schema: {$ref: "#/components/schemas/PaymentIntentId"}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/ExpandPaymentIntentList"}
      responses:
        "200": {$ref: "#/components/responses/PaymentIntentSearchResult"}
        "403": {$ref: "#/components/responses/Forbidden"}

  /v1/payment_intents/{id}/source_cancel:
    post:
      operationId: abandonPaymentChallenge
      summary: Cancel a payment's 3-D Secure challenge
      description: Does nothing if no challenge is open.
      x-manual: [docs/reference/api/publishable-keys.md#routes]
      x-example: [client_secret=CLIENT_SECRET]
      security: [{publishable: []}]
      parameters:
        - $ref: "#/components/parameters/paymentIntentId"
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              required: [client_secret]
              properties:
                client_secret:
                  description: The intent's secret, which proves that this browser is the payer's.
                  type: string
      responses:
        "200": {$ref: "#/components/responses/PublicIntent"}
        "404": {$ref: "#/components/responses/NotFound"}

components:
  parameters:
    paymentIntentId:
      name: id
      in: path
      description: The id of the payment intent, which begins with `pi_`.
      required: true
      schema: {$ref: "#/components/schemas/PaymentIntentId"}

  responses:
    PaymentIntent:
      description: Payment intent.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PaymentIntent"}}
    PaymentIntentList:
      description: Payment intent list.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PaymentIntentList"}}
    PaymentIntentSearchResult:
      description: Payment intents that match.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PaymentIntentSearchResult"}}

  schemas:
    PaymentIntentId: {type: string, pattern: '^pi_[0-9a-v]{3}[0-9A-Za-z]{14}$'}
    FutureUsageParameter:
      description: >-
        Saves the method once the payment is approved, and attaches it to `customer`. Choose
        `off_session` if you will charge it in the payer's absence. Only cards and SEPA debits can
        be saved.
      type: string
      enum: [off_session, on_session, ""]
    ExpandPaymentIntent: {$ref: "#/components/schemas/Expand"}
    ExpandPaymentIntentList: {$ref: "#/components/schemas/Expand"}

    ConfirmedMethodData:
      anyOf:
        - $ref: "#/components/schemas/PaymentMethodData"
        - description: The customer goes to a processor's page. Needs `confirm` and `return_url`.
          type: object
          additionalProperties: false
          required: [type]
          properties:
            type:
              description: >-
                Sends the payer to the processor's own card page. Only in a request that confirms
                and has a `return_url`.
              type: string
              enum: [processor_page]
            billing_details: {$ref: "#/components/schemas/BillingDetailsParameter"}
            metadata: {$ref: "#/components/schemas/MetadataParameter"}

    PaymentIntentQuery:
      description: >-
        The conditions, such as `metadata["order"]:"7"`; the introduction has the syntax. Fields:
        `amount`, `created`, `currency`, `customer`, `metadata` and `status`. Beyond Stripe:
        `description`, `receipt_email`, and `text`, which finds words in the e-mail addresses, names
        and order references of a payment, its customer and its checkout session, and also a whole
        payment method id or reference of a processor or a bank.
      type: string
      minLength: 1
      maxLength: 5000
      examples: ["amount>1000 AND metadata['order']:'6735'"]

    ChallengeRequest:
      description: >-
        `any` and `challenge` both ask for a 3-D Secure challenge, and need the cardholder present.
        `automatic` leaves that to the issuer and the rules.
      type: string
      enum: [automatic, any, challenge]

    StoredElsewhere:
      description: >-
        For a merchant-initiated payment with a card that was first saved at another gateway. Needs
        `off_session`.
      type: object
      additionalProperties: false
      properties:
        network_transaction_id:
          description: The card scheme's id of the payment that first saved the card.
          type: string
          pattern: '^[0-9A-Za-z]{1,15}$'

    HoldOption: {type: string, enum: [if_available, never], default: never}

    PaymentIntent:
      type: object
      additionalProperties: false
      required: [id, object, amount, amount_capturable, amount_details, amount_received,
        application, application_fee_amount, automatic_payment_methods, canceled_at,
        cancellation_reason, capture_method, client_secret, confirmation_method, created, currency,
        customer, customer_account, description, excluded_payment_method_types, last_payment_error,
        latest_charge, livemode, metadata, next_action, on_behalf_of, payment_method,
        payment_method_configuration_details, payment_method_options, payment_method_types,
        presentment_details, processing, receipt_email, review, setup_future_usage, shipping,
        source, statement_descriptor, statement_descriptor_suffix, status, transfer_data,
        transfer_group]
      properties:
        id: {$ref: "#/components/schemas/PaymentIntentId"}
        object: {type: string, enum: [payment_intent]}
        amount: {$ref: "#/components/schemas/Amount"}
        amount_capturable: {$ref: "#/components/schemas/Amount"}
        amount_details:
          type: object
          additionalProperties: false
          required: [tip]
          properties:
            tip: {$ref: "#/components/schemas/Empty"}
        amount_received: {$ref: "#/components/schemas/Amount"}
        application: {type: "null"}
        application_fee_amount: {type: "null"}
        automatic_payment_methods:
          type: [object, "null"]
          additionalProperties: false
          required: [allow_redirects, enabled]
          properties:
            allow_redirects: {type: string, enum: [always, never]}
            enabled: {type: boolean}
        canceled_at: {type: [integer, "null"]}
        cancellation_reason:
          type: [string, "null"]
          enum: [abandoned, automatic, duplicate, expired, fraudulent, requested_by_customer, null]
        capture_method: {type: string, enum: [automatic, automatic_async, manual]}
        client_secret: {$ref: "#/components/schemas/ForConfirmers"}
        confirmation_method: {type: string, enum: [automatic, manual]}
        created: {$ref: "#/components/schemas/Time"}
        currency: {$ref: "#/components/schemas/Currency"}
        customer: {$ref: "#/components/schemas/ExpandableCustomer"}
        customer_account: {type: "null"}
        description: {type: [string, "null"]}
        excluded_payment_method_types: {type: "null"}
        last_payment_error: {anyOf: [{$ref: "#/components/schemas/Error"}, {type: "null"}]}
        latest_charge:
          anyOf:
            - $ref: "#/components/schemas/ChargeId"
            - $ref: "#/components/schemas/Charge"
            - {type: "null"}
        livemode: {type: boolean}
        metadata: {$ref: "#/components/schemas/Metadata"}
        next_action: {$ref: "#/components/schemas/NextAction"}
        offline: {$ref: "#/components/schemas/Offline"}
        on_behalf_of: {type: "null"}
        payment_method:
          anyOf:
            - $ref: "#/components/schemas/PaymentMethodId"
            - $ref: "#/components/schemas/PaymentMethod"
            - {type: "null"}
        payment_method_configuration_details: {type: "null"}
        payment_method_options:
          type: object
          additionalProperties: false
          properties:
            pix: {$ref: "#/components/schemas/PixOptions"}
            sepa_debit: {$ref: "#/components/schemas/DebitOptions"}
            wechat_pay: {$ref: "#/components/schemas/WeChatOptions"}
            alipay: {$ref: "#/components/schemas/Empty"}
            ideal: {$ref: "#/components/schemas/Empty"}
            mobile_money: {$ref: "#/components/schemas/Empty"}
            upi: {$ref: "#/components/schemas/Empty"}
            card:
              type: object
              additionalProperties: false
              required: [installments, mandate_options, network, request_three_d_secure]
              properties:
                installments: {type: "null"}
                mandate_options: {type: "null"}
                network: {type: "null"}
                request_incremental_authorization: {type: string, enum: [if_available]}
                request_multicapture: {type: string, enum: [if_available]}
                request_overcapture: {type: string, enum: [if_available]}
                request_three_d_secure: {$ref: "#/components/schemas/ChallengeRequest"}
        payment_method_types: {type: array, items: {$ref: "#/components/schemas/MethodType"}}
        presentment_details: {type: "null"}
        processing:
          description: Set while an invoice's card is authorized, and its capture is delayed.
          type: [object, "null"]
          additionalProperties: false
          required: [type]
          properties:
            type: {type: string, enum: [card]}
        prompt:
          description: Sunny's own, while a payer's phone shows a prompt.
          type: object
          additionalProperties: false
          required: [expires_at, hosted_instructions_url]
          properties:
            expires_at: {$ref: "#/components/schemas/Time"}
            hosted_instructions_url: {type: [string, "null"]}
        surpluses: {type: array, minItems: 1, items: {$ref: "#/components/schemas/Surplus"}}
        receipt_email: {type: [string, "null"]}
        review: {$ref: "#/components/schemas/ReviewReference"}
        setup_future_usage: {type: [string, "null"], enum: [off_session, on_session, null]}
        shipping: {anyOf: [{$ref: "#/components/schemas/Shipping"}, {type: "null"}]}
        source: {type: "null"}
        statement_descriptor: {type: [string, "null"]}
        statement_descriptor_suffix: {type: [string, "null"]}
        status:
          type: string
          enum: [requires_payment_method, requires_confirmation, requires_action, processing,
            requires_capture, succeeded, canceled]
        transfer_data: {type: "null"}
        transfer_group: {type: "null"}

    Surplus:
      description: Sunny's own. A payer's money that pays for nothing, and is sent back.
      type: object
      additionalProperties: false
      required: [amount, created, currency, reason, status, transaction_id]
      properties:
        amount: {$ref: "#/components/schemas/Amount"}
        created: {$ref: "#/components/schemas/Time"}
        currency: {$ref: "#/components/schemas/Currency"}
        reason: {type: string, enum: [late, canceled, second, too_much, too_little, other_currency]}
        status: {type: string, enum: [pending, returned, failed]}
        transaction_id: {type: string}

    PaymentIntentList:
      type: object
      additionalProperties: false
      required: [object, data, has_more, url]
      properties:
        object: {type: string, enum: [list]}
        data: {type: array, items: {$ref: "#/components/schemas/PaymentIntent"}}
        has_more: {type: boolean}
        url: {type: string}

    PaymentIntentSearchResult:
      type: object
      additionalProperties: false
      required: [object, data, has_more, next_page, url]
      properties:
        object: {type: string, enum: [search_result]}
        data: {type: array, items: {$ref: "#/components/schemas/PaymentIntent"}}
        has_more: {type: boolean}
        next_page: {type: [string, "null"]}
        total_count:
          description: Only when expanded.
          type: integer
          maximum: 10000
        url: {type: string}
