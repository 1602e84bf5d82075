tag: Subscriptions

paths:
  /v1/subscriptions:
    get:
      operationId: listSubscriptions
      summary: List subscriptions
      x-permission: subscriptions:read
      parameters:
        - {name: customer, in: query, schema: {$ref: "#/components/schemas/CustomerId"}}
        - {name: price, in: query, schema: {$ref: "#/components/schemas/PriceId"}}
        - {name: plan, in: query, schema: {$ref: "#/components/schemas/PriceId"}}
        - {name: test_clock, in: query, schema: {$ref: "#/components/schemas/TestClockId"}}
        - name: status
          in: query
          description: By default all but `canceled`.
          schema:
            anyOf:
              - $ref: "#/components/schemas/SubscriptionStatus"
              - {type: string, enum: [all, ended]}
        - name: current_period_start
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/TimeRange"}
        - name: current_period_end
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/TimeRange"}
        - $ref: "#/components/parameters/limit"
        - {name: starting_after, in: query, schema: {$ref: "#/components/schemas/SubscriptionId"}}
        - {name: ending_before, in: query, schema: {$ref: "#/components/schemas/SubscriptionId"}}
        - $ref: "#/components/parameters/created"
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/SubscriptionList"}
        "403": {$ref: "#/components/responses/Forbidden"}
    post:
      operationId: createSubscription
      summary: Create a subscription
      description: Its first invoice is finalized, and by default paid, within the request.
      x-permission: subscriptions:write
      x-example: [customer=CUSTOMER_ID, "items[0][price]=PRICE_ID"]
      x-manual: [docs/reference/api/subscriptions.md]
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody: {$ref: "#/components/requestBodies/NewSubscription"}
      responses:
        "200": {$ref: "#/components/responses/Subscription"}
        "402": {$ref: "#/components/responses/CardError"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/subscriptions/search:
    get:
      operationId: searchSubscriptions
      summary: Search subscriptions
      x-permission: subscriptions:read
      x-example: ["query=status:'active'"]
      parameters:
        - name: query
          in: query
          required: true
          description: "Fields: `created`, `metadata` and `status`."
          schema: {type: string, minLength: 1, maxLength: 5000, examples: ["status:'active'"]}
        - $ref: "#/components/parameters/limit"
        - {name: page, in: query, schema: {$ref: "#/components/schemas/SubscriptionId"}}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/SubscriptionSearchResult"}
        "403": {$ref: "#/components/responses/Forbidden"}

  /v1/subscriptions/{id}:
    get:
      operationId: getSubscription
      summary: Retrieve a subscription
      x-permission: subscriptions:read
      parameters:
        - $ref: "#/components/parameters/subscriptionId"
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/Subscription"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: updateSubscription
      summary: Update a subscription
      x-permission: subscriptions:write
      x-example: [cancel_at_period_end=true]
      parameters:
        - $ref: "#/components/parameters/subscriptionId"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody: {$ref: "#/components/requestBodies/SubscriptionChange"}
      responses:
        "200": {$ref: "#/components/responses/Subscription"}
        "402": {$ref: "#/components/responses/CardError"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}
    delete:
      operationId: cancelSubscription
      summary: Cancel a subscription
      description: It ends at once, and its open invoices are no longer collected.
      x-permission: subscriptions:write
      parameters:
        - $ref: "#/components/parameters/subscriptionId"
        - {name: invoice_now, in: query, schema: {type: boolean}}
        - {name: prorate, in: query, schema: {type: boolean}}
        - name: cancellation_details
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/CancellationParameter"}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
        - $ref: "#/components/parameters/Idempotency-Key"
      responses:
        "200": {$ref: "#/components/responses/Subscription"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/subscriptions/{id}/resume:
    post:
      operationId: resumeSubscription
      summary: Resume a paused subscription
      x-permission: subscriptions:write
      parameters:
        - $ref: "#/components/parameters/subscriptionId"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody: {$ref: "#/components/requestBodies/SubscriptionResumption"}
      responses:
        "200": {$ref: "#/components/responses/Subscription"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/subscriptions/{id}/discount:
    delete:
      operationId: deleteSubscriptionDiscount
      summary: Delete a subscription's discounts
      x-permission: subscriptions:write
      parameters:
        - $ref: "#/components/parameters/subscriptionId"
        - $ref: "#/components/parameters/Idempotency-Key"
      responses:
        "200": {$ref: "#/components/responses/DeletedDiscount"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

components:
  parameters:
    subscriptionId:
      name: id
      in: path
      required: true
      schema: {$ref: "#/components/schemas/SubscriptionId"}

  requestBodies:
    NewSubscription:
      content:
        application/x-www-form-urlencoded:
          schema: {$ref: "#/components/schemas/NewSubscription"}
          encoding:
            items: {style: deepObject, explode: true}
            add_invoice_items: {style: deepObject, explode: true}
            default_tax_rates: {style: deepObject, explode: true}
            discounts: {style: deepObject, explode: true}
            metadata: {style: deepObject, explode: true}
            payment_settings: {style: deepObject, explode: true}
            trial_settings: {style: deepObject, explode: true}
            expand: {style: deepObject, explode: true}
            billing_mode: {style: deepObject, explode: true}
    SubscriptionChange:
      content:
        application/x-www-form-urlencoded:
          schema: {$ref: "#/components/schemas/SubscriptionChange"}
          encoding:
            items: {style: deepObject, explode: true}
            add_invoice_items: {style: deepObject, explode: true}
            default_tax_rates: {style: deepObject, explode: true}
            discounts: {style: deepObject, explode: true}
            metadata: {style: deepObject, explode: true}
            payment_settings: {style: deepObject, explode: true}
            trial_settings: {style: deepObject, explode: true}
            expand: {style: deepObject, explode: true}
            billing_cycle_anchor: {style: deepObject, explode: true}
            cancellation_details: {style: deepObject, explode: true}
            pause_collection: {style: deepObject, explode: true}
    SubscriptionResumption:
      content:
        application/x-www-form-urlencoded:
          schema: {$ref: "#/components/schemas/SubscriptionResumption"}
          encoding:
            billing_cycle_anchor: {style: deepObject, explode: true}
            expand: {style: deepObject, explode: true}

  responses:
    Subscription:
      description: Subscription.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Subscription"}}
    SubscriptionList:
      description: Subscription list.
      content:
        application/json: {schema: {$ref: "#/components/schemas/SubscriptionList"}}
    SubscriptionSearchResult:
      description: Subscriptions that match.
      content:
        application/json: {schema: {$ref: "#/components/schemas/SubscriptionSearchResult"}}
    DeletedDiscount:
      description: The discount as it was.
      content:
        application/json: {schema: {$ref: "#/components/schemas/DeletedDiscount"}}

  schemas:
    SubscriptionId: {type: string, pattern: '^sub_[0-9A-Za-z]{14,}$'}

    SubscriptionStatus:
      type: string
      enum: [active, canceled, incomplete, incomplete_expired, past_due, paused, trialing, unpaid]

    BillingTime: {type: integer, format: int64, minimum: 0, maximum: 253402300799}
    TimeOrNow: {anyOf: [{$ref: "#/components/schemas/BillingTime"}, {type: string, enum: [now]}]}
    OptionalTime: {anyOf: [{$ref: "#/components/schemas/Time"}, {type: "null"}]}
    ProrationBehavior: {type: string, enum: [always_invoice, create_prorations, none]}

    PaymentBehavior:
      type: string
      enum: [allow_incomplete, default_incomplete, error_if_incomplete]

    CancelAtParameter:
      anyOf:
        - $ref: "#/components/schemas/BillingTime"
        - {type: string, enum: ["", max_billed_until, max_period_end, min_period_end]}

    AnchorReset:
      description: Versions before `endive` send the word itself.
      anyOf:
        - {type: string, enum: [now, unchanged]}
        - type: object
          additionalProperties: false
          required: [type]
          properties:
            type: {type: string, enum: [now, unchanged]}

    DefaultMethodParameter:
      description: One of the customer's. A test token names its newest card of that number.
      anyOf:
        - $ref: "#/components/schemas/PaymentMethodParameter"
        - {type: string, maxLength: 0}

    TaxRateIdList:
      anyOf:
        - {type: array, maxItems: 10, items: {$ref: "#/components/schemas/TaxRateId"}}
        - {type: string, maxLength: 0}

    DiscountSources:
      anyOf:
        - type: array
          maxItems: 20
          items:
            type: object
            additionalProperties: false
            minProperties: 1
            maxProperties: 1
            properties:
              coupon: {type: string, minLength: 1, maxLength: 5000}
              discount: {description: Keeps one that the object has., type: string}
              promotion_code: {type: string, minLength: 1}
        - {type: string, maxLength: 0}

    AddedInvoiceItems:
      description: Amounts for the next invoice, each with `price` or `price_data`.
      type: array
      maxItems: 20
      items:
        type: object
        additionalProperties: false
        properties:
          price: {$ref: "#/components/schemas/PriceId"}
          price_data: {$ref: "#/components/schemas/OneTimePriceData"}
          quantity: {type: integer, minimum: 0}
          discountable: {type: boolean}
          tax_rates: {$ref: "#/components/schemas/TaxRateIdList"}
          metadata: {$ref: "#/components/schemas/MetadataParameter"}

    OneTimePriceData:
      type: object
      additionalProperties: false
      required: [currency, product]
      properties:
        currency: {$ref: "#/components/schemas/CurrencyParameter"}
        product: {$ref: "#/components/schemas/ProductId"}
        unit_amount: {type: integer, minimum: 0, maximum: 999999999999}
        unit_amount_decimal: {$ref: "#/components/schemas/DecimalAmount"}
        tax_behavior: {$ref: "#/components/schemas/TaxBehavior"}

    RecurringPriceData:
      type: object
      additionalProperties: false
      required: [currency, product, recurring]
      properties:
        currency: {$ref: "#/components/schemas/CurrencyParameter"}
        product: {$ref: "#/components/schemas/ProductId"}
        unit_amount: {type: integer, minimum: 0, maximum: 999999999999}
        unit_amount_decimal: {$ref: "#/components/schemas/DecimalAmount"}
        tax_behavior: {$ref: "#/components/schemas/TaxBehavior"}
        recurring:
          type: object
          additionalProperties: false
          required: [interval]
          properties:
            interval: {type: string, enum: [day, week, month, year]}
            interval_count: {type: integer, minimum: 1}

    SubscriptionPaymentSettings:
      type: object
      additionalProperties: false
      properties:
        payment_method_types:
          description: Types that cannot be saved here are dropped.
          anyOf:
            - {type: array, maxItems: 60, items: {type: string}}
            - {type: string, maxLength: 0}
        save_default_payment_method: {type: string, enum: ["off", on_subscription]}

    TrialEndSettings:
      type: object
      additionalProperties: false
      required: [end_behavior]
      properties:
        end_behavior:
          type: object
          additionalProperties: false
          required: [missing_payment_method]
          properties:
            missing_payment_method: {type: string, enum: [cancel, create_invoice, pause]}

    CancellationParameter:
      type: object
      additionalProperties: false
      properties:
        comment: {$ref: "#/components/schemas/Text"}
        feedback:
          type: string
          enum: ["", customer_service, low_quality, missing_features, other, switched_service,
            too_complex, too_expensive, unused]

    NewSubscription:
      description: Older programs may send `plan`, `quantity`, `coupon` and `promotion_code`.
      type: object
      additionalProperties: false
      required: [items]
      properties:
        customer:
          description: Required, unless the address has it.
          $ref: "#/components/schemas/CustomerId"
        backdate_start_date: {$ref: "#/components/schemas/BillingTime"}
        billing_cycle_anchor: {$ref: "#/components/schemas/BillingTime"}
        billing_mode:
          type: object
          additionalProperties: false
          required: [type]
          properties:
            type: {type: string, enum: [classic, flexible]}
        currency: {$ref: "#/components/schemas/CurrencyParameter"}
        trial_period_days: {type: integer, minimum: 0, maximum: 730}
        items: {type: array, maxItems: 20, items: {$ref: "#/components/schemas/NewItemParameter"}}
        add_invoice_items: {$ref: "#/components/schemas/AddedInvoiceItems"}
        cancel_at: {$ref: "#/components/schemas/CancelAtParameter"}
        cancel_at_period_end: {type: boolean}
        default_payment_method: {$ref: "#/components/schemas/DefaultMethodParameter"}
        default_tax_rates: {$ref: "#/components/schemas/TaxRateIdList"}
        description: {type: string, maxLength: 500}
        discounts: {$ref: "#/components/schemas/DiscountSources"}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}
        off_session: {type: boolean}
        payment_behavior: {$ref: "#/components/schemas/PaymentBehavior"}
        payment_settings: {$ref: "#/components/schemas/SubscriptionPaymentSettings"}
        proration_behavior: {$ref: "#/components/schemas/ProrationBehavior"}
        trial_end: {$ref: "#/components/schemas/TimeOrNow"}
        trial_from_plan: {type: boolean}
        trial_settings: {$ref: "#/components/schemas/TrialEndSettings"}
        expand: {$ref: "#/components/schemas/Expand"}

    SubscriptionChange:
      description: Older programs may send `plan`, `quantity`, `coupon` and `promotion_code`.
      type: object
      additionalProperties: false
      properties:
        billing_cycle_anchor: {$ref: "#/components/schemas/AnchorReset"}
        cancellation_details: {$ref: "#/components/schemas/CancellationParameter"}
        pause_collection:
          anyOf:
            - type: object
              additionalProperties: false
              required: [behavior]
              properties:
                behavior: {type: string, enum: [keep_as_draft, mark_uncollectible, void]}
                resumes_at: {$ref: "#/components/schemas/BillingTime"}
            - {type: string, maxLength: 0}
        proration_date: {$ref: "#/components/schemas/BillingTime"}
        items:
          type: array
          maxItems: 40
          items: {$ref: "#/components/schemas/ItemChangeParameter"}
        add_invoice_items: {$ref: "#/components/schemas/AddedInvoiceItems"}
        cancel_at: {$ref: "#/components/schemas/CancelAtParameter"}
        cancel_at_period_end: {type: boolean}
        default_payment_method: {$ref: "#/components/schemas/DefaultMethodParameter"}
        default_tax_rates: {$ref: "#/components/schemas/TaxRateIdList"}
        description: {type: string, maxLength: 500}
        discounts: {$ref: "#/components/schemas/DiscountSources"}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}
        off_session: {type: boolean}
        payment_behavior: {$ref: "#/components/schemas/PaymentBehavior"}
        payment_settings: {$ref: "#/components/schemas/SubscriptionPaymentSettings"}
        proration_behavior: {$ref: "#/components/schemas/ProrationBehavior"}
        trial_end: {$ref: "#/components/schemas/TimeOrNow"}
        trial_from_plan: {type: boolean}
        trial_settings: {$ref: "#/components/schemas/TrialEndSettings"}
        expand: {$ref: "#/components/schemas/Expand"}

    SubscriptionResumption:
      type: object
      additionalProperties: false
      properties:
        billing_cycle_anchor: {$ref: "#/components/schemas/AnchorReset"}
        proration_behavior: {$ref: "#/components/schemas/ProrationBehavior"}
        proration_date: {$ref: "#/components/schemas/BillingTime"}
        expand: {$ref: "#/components/schemas/Expand"}

    Subscription:
      type: object
      additionalProperties: false
      required: [id, object, billing_cycle_anchor, billing_mode, cancel_at, cancel_at_period_end,
        canceled_at, cancellation_details, collection_method, created, currency, customer,
        default_payment_method, default_tax_rates, description, discounts, ended_at, items,
        latest_invoice, livemode, metadata, pause_collection, payment_settings,
        pending_setup_intent, plan, quantity, start_date, status, test_clock, trial_end,
        trial_settings, trial_start]
      properties:
        id: {$ref: "#/components/schemas/SubscriptionId"}
        object: {type: string, enum: [subscription]}
        automatic_tax: {type: object}
        billing_cycle_anchor: {$ref: "#/components/schemas/Time"}
        billing_mode:
          type: object
          required: [flexible, type]
          properties:
            flexible: {type: [object, "null"]}
            type: {type: string, enum: [classic, flexible]}
        billing_schedules: {type: array, maxItems: 0, items: {type: object}}
        cancel_at: {$ref: "#/components/schemas/OptionalTime"}
        cancel_at_period_end: {type: boolean}
        canceled_at:
          description: The time of the request, also where it takes effect later.
          $ref: "#/components/schemas/OptionalTime"
        cancellation_details:
          type: object
          additionalProperties: false
          required: [comment, feedback, reason]
          properties:
            comment: {type: [string, "null"]}
            feedback: {type: [string, "null"]}
            reason: {type: [string, "null"]}
        collection_method: {type: string, enum: [charge_automatically]}
        created: {$ref: "#/components/schemas/Time"}
        currency: {$ref: "#/components/schemas/Currency"}
        current_period_end: {description: Before `basil`., $ref: "#/components/schemas/Time"}
        current_period_start: {description: Before `basil`., $ref: "#/components/schemas/Time"}
        customer: {$ref: "#/components/schemas/ExpandableCustomer"}
        default_payment_method: {$ref: "#/components/schemas/ExpandablePaymentMethod"}
        default_tax_rates: {type: array, items: {$ref: "#/components/schemas/TaxRate"}}
        description: {type: [string, "null"]}
        discount:
          description: Before `basil`. Null unless there is exactly one.
          anyOf: [{$ref: "#/components/schemas/Discount"}, {type: "null"}]
        discounts:
          type: array
          items: {anyOf: [{type: string}, {$ref: "#/components/schemas/Discount"}]}
        ended_at: {$ref: "#/components/schemas/OptionalTime"}
        invoice_settings: {type: object}
        items: {$ref: "#/components/schemas/SubscriptionItemList"}
        latest_invoice: {anyOf: [{type: [string, "null"]}, {$ref: "#/components/schemas/Invoice"}]}
        livemode: {type: boolean}
        metadata: {$ref: "#/components/schemas/Metadata"}
        pause_collection:
          type: [object, "null"]
          additionalProperties: false
          required: [behavior, resumes_at]
          properties:
            behavior: {type: string, enum: [keep_as_draft, mark_uncollectible, void]}
            resumes_at: {$ref: "#/components/schemas/OptionalTime"}
        payment_settings:
          type: object
          additionalProperties: false
          required: [payment_method_options, payment_method_types, save_default_payment_method]
          properties:
            payment_method_options: {type: "null"}
            payment_method_types: {type: [array, "null"], items: {type: string}}
            save_default_payment_method: {type: string, enum: ["off", on_subscription]}
        pending_setup_intent:
          anyOf: [{type: [string, "null"]}, {$ref: "#/components/schemas/SetupIntent"}]
        plan:
          description: That of its only item; null with several.
          anyOf: [{$ref: "#/components/schemas/Plan"}, {type: "null"}]
        quantity: {type: [integer, "null"]}
        start_date: {$ref: "#/components/schemas/Time"}
        status: {$ref: "#/components/schemas/SubscriptionStatus"}
        status_details: {type: [object, "null"]}
        test_clock: {anyOf: [{type: [string, "null"]}, {$ref: "#/components/schemas/TestClock"}]}
        trial_end: {$ref: "#/components/schemas/OptionalTime"}
        trial_settings: {$ref: "#/components/schemas/TrialEndSettings"}
        trial_start: {$ref: "#/components/schemas/OptionalTime"}
        application: {type: "null"}
        application_fee_percent: {type: "null"}
        billing_cycle_anchor_config: {type: "null"}
        billing_thresholds: {type: "null"}
        customer_account: {type: "null"}
        days_until_due: {type: "null"}
        default_source: {type: "null"}
        next_pending_invoice_item_invoice: {type: "null"}
        on_behalf_of: {type: "null"}
        pending_invoice_item_interval: {type: "null"}
        pending_update: {type: "null"}
        schedule: {type: "null"}
        transfer_data: {type: "null"}

    SubscriptionList:
      type: object
      additionalProperties: false
      required: [object, data, has_more, url]
      properties:
        object: {type: string, enum: [list]}
        data: {type: array, items: {$ref: "#/components/schemas/Subscription"}}
        has_more: {type: boolean}
        total_count: {description: Only within another object., type: integer}
        url: {type: string}

    SubscriptionSearchResult:
      type: object
      additionalProperties: false
      required: [object, data, has_more, next_page, url]
      properties:
        object: {type: string, enum: [search_result]}
        data: {type: array, items: {$ref: "#/components/schemas/Subscription"}}
        has_more: {type: boolean}
        next_page: {type: [string, "null"]}
        total_count: {description: Only when expanded., type: integer, maximum: 10000}
        url: {type: string}

    DeletedDiscount:
      description: It also has the members of a discount.
      type: object
      required: [id, object, deleted]
      properties:
        id: {type: string}
        object: {type: string, enum: [discount]}
        deleted: {type: boolean, enum: [true]}
