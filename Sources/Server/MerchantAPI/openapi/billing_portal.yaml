tag: Customer portal

paths:
  /v1/billing_portal/configurations:
    get:
      operationId: listPortalConfigurations
      summary: List portal configurations
      x-permission: customer_portal:read
      parameters:
        - $ref: "#/components/parameters/limit"
        - name: starting_after
          in: query
          schema: {$ref: "#/components/schemas/PortalConfigurationId"}
        - name: ending_before
          in: query
          schema: {$ref: "#/components/schemas/PortalConfigurationId"}
        - $ref: "#/components/parameters/created"
        - {name: active, in: query, schema: {type: boolean}}
        - {name: is_default, in: query, schema: {type: boolean}}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/PortalConfigurationList"}
        "403": {$ref: "#/components/responses/Forbidden"}
    post:
      operationId: createPortalConfiguration
      summary: Create a portal configuration
      x-permission: customer_portal:write
      x-manual: [docs/reference/api/customer-portal.md]
      x-example: ["features[invoice_history][enabled]=true"]
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema: {$ref: "#/components/schemas/PortalConfigurationParameters"}
            encoding:
              business_profile: {style: deepObject, explode: true}
              features: {style: deepObject, explode: true}
              metadata: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/PortalConfiguration"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/billing_portal/configurations/{id}:
    get:
      operationId: getPortalConfiguration
      summary: Retrieve a portal configuration
      x-permission: customer_portal:read
      parameters:
        - name: id
          in: path
          required: true
          schema: {$ref: "#/components/schemas/PortalConfigurationId"}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/PortalConfiguration"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: updatePortalConfiguration
      summary: Update a portal configuration
      x-permission: customer_portal:write
      x-example: ["business_profile[headline]=Welcome"]
      parameters:
        - name: id
          in: path
          required: true
          schema: {$ref: "#/components/schemas/PortalConfigurationId"}
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema: {$ref: "#/components/schemas/PortalConfigurationChange"}
            encoding:
              business_profile: {style: deepObject, explode: true}
              features: {style: deepObject, explode: true}
              metadata: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/PortalConfiguration"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/billing_portal/sessions:
    post:
      operationId: createPortalSession
      summary: Create a portal session
      x-permission: customer_portal:write
      x-manual: [docs/reference/api/customer-portal.md]
      x-example: [customer=CUSTOMER_ID, "return_url=https://shop.example/account"]
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema: {$ref: "#/components/schemas/PortalSessionParameters"}
            encoding:
              flow_data: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/PortalSession"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/KeyInUse"}

components:
  responses:
    PortalSession:
      description: Portal session.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PortalSession"}}
    PortalConfiguration:
      description: Portal configuration.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PortalConfiguration"}}
    PortalConfigurationList:
      description: Portal configuration list.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PortalConfigurationList"}}

  schemas:
    PortalConfigurationId: {type: string, pattern: "^bpc_[0-9a-v]{3}[0-9A-Za-z]{14}$"}

    PortalDetail: {type: string, enum: [address, email, name, phone, shipping, tax_id]}

    PortalReason:
      type: string
      enum: [customer_service, low_quality, missing_features, other, switched_service, too_complex,
        too_expensive, unused]

    PortalFeatureParameters:
      type: object
      additionalProperties: false
      properties:
        customer_update:
          type: object
          additionalProperties: false
          properties:
            allowed_updates:
              anyOf:
                - type: array
                  items: {$ref: "#/components/schemas/PortalDetail"}
                - type: string
                  maxLength: 0
            enabled: {type: boolean}
        invoice_history:
          type: object
          additionalProperties: false
          properties: {enabled: {type: boolean}}
        payment_method_update:
          type: object
          additionalProperties: false
          properties: {enabled: {type: boolean}}
        subscription_cancel:
          type: object
          additionalProperties: false
          properties:
            cancellation_reason:
              type: object
              additionalProperties: false
              properties:
                enabled: {type: boolean}
                options:
                  anyOf:
                    - type: array
                      items: {$ref: "#/components/schemas/PortalReason"}
                    - type: string
                      maxLength: 0
            enabled: {type: boolean}
            mode: {type: string, enum: [at_period_end, immediately]}
            proration_behavior: {type: string, enum: [create_prorations, none]}
        subscription_update:
          type: object
          additionalProperties: false
          properties:
            billing_cycle_anchor: {type: string, enum: [now, unchanged]}
            default_allowed_updates:
              anyOf:
                - type: array
                  items: {type: string, enum: [price, promotion_code, quantity]}
                - type: string
                  maxLength: 0
            enabled: {type: boolean}
            products:
              anyOf:
                - type: array
                  items:
                    type: object
                    additionalProperties: false
                    required: [prices, product]
                    properties:
                      adjustable_quantity:
                        type: object
                        additionalProperties: false
                        required: [enabled]
                        properties:
                          enabled: {type: boolean}
                          maximum: {type: integer, minimum: 1, maximum: 999999}
                          minimum: {type: integer, minimum: 0, maximum: 999999}
                      prices: {type: array, items: {type: string}, maxItems: 10}
                      product: {type: string}
                  maxItems: 10
                - type: string
                  maxLength: 0
            proration_behavior: {type: string, enum: [always_invoice, create_prorations, none]}
            trial_update_behavior: {type: string, enum: [continue_trial, end_trial]}

    PortalConfigurationParameters:
      type: object
      additionalProperties: false
      required: [features]
      properties:
        business_profile:
          type: object
          additionalProperties: false
          properties:
            headline: {type: string, maxLength: 60}
            privacy_policy_url: {type: string, maxLength: 2048}
            terms_of_service_url: {type: string, maxLength: 2048}
        default_return_url: {type: string, maxLength: 2048}
        features: {$ref: "#/components/schemas/PortalFeatureParameters"}
        name: {type: string, maxLength: 256}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}
        expand: {$ref: "#/components/schemas/Expand"}

    PortalConfigurationChange:
      type: object
      additionalProperties: false
      properties:
        active: {type: boolean}
        business_profile:
          type: object
          additionalProperties: false
          properties:
            headline: {type: string, maxLength: 60}
            privacy_policy_url: {type: string, maxLength: 2048}
            terms_of_service_url: {type: string, maxLength: 2048}
        default_return_url: {type: string, maxLength: 2048}
        features: {$ref: "#/components/schemas/PortalFeatureParameters"}
        name: {type: string, maxLength: 256}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}
        expand: {$ref: "#/components/schemas/Expand"}

    PortalConfigurationList:
      type: object
      additionalProperties: false
      required: [object, data, has_more, url]
      properties:
        object: {type: string, enum: [list]}
        data: {type: array, items: {$ref: "#/components/schemas/PortalConfiguration"}}
        has_more: {type: boolean}
        url: {type: string}

    PortalConfiguration:
      type: object
      additionalProperties: false
      required: [id, object, active, application, business_profile, created, default_return_url,
        features, is_default, livemode, login_page, metadata, name, updated]
      properties:
        id: {type: string}
        object: {type: string, enum: [billing_portal.configuration]}
        active: {type: boolean}
        application: {type: "null"}
        business_profile:
          type: object
          additionalProperties: false
          required: [headline, privacy_policy_url, terms_of_service_url]
          properties:
            headline: {type: [string, "null"]}
            privacy_policy_url: {type: [string, "null"]}
            terms_of_service_url: {type: [string, "null"]}
        created: {$ref: "#/components/schemas/Time"}
        default_return_url: {type: [string, "null"]}
        features:
          type: object
          additionalProperties: false
          required: [customer_update, invoice_history, payment_method_update, subscription_cancel,
            subscription_pause, subscription_update]
          properties:
            customer_update:
              type: object
              additionalProperties: false
              required: [allowed_updates, enabled]
              properties:
                allowed_updates: {type: array, items: {$ref: "#/components/schemas/PortalDetail"}}
                enabled: {type: boolean}
            invoice_history:
              type: object
              additionalProperties: false
              required: [enabled]
              properties: {enabled: {type: boolean}}
            payment_method_update:
              type: object
              additionalProperties: false
              required: [enabled, payment_method_configuration]
              properties: {enabled: {type: boolean}, payment_method_configuration: {type: "null"}}
            subscription_cancel:
              type: object
              additionalProperties: false
              required: [cancellation_reason, enabled, mode, proration_behavior]
              properties:
                cancellation_reason:
                  type: object
                  additionalProperties: false
                  required: [enabled, options]
                  properties:
                    enabled: {type: boolean}
                    options: {type: array, items: {$ref: "#/components/schemas/PortalReason"}}
                enabled: {type: boolean}
                mode: {type: string, enum: [at_period_end, immediately]}
                proration_behavior: {type: string, enum: [create_prorations, none]}
            subscription_pause:
              type: object
              additionalProperties: false
              required: [duration, enabled]
              properties:
                duration:
                  type: object
                  additionalProperties: false
                  required: [interval_options, type]
                  properties:
                    interval_options: {type: array, maxItems: 0, items: {type: string}}
                    type: {type: string, enum: [indefinite]}
                enabled: {type: boolean}
            subscription_update:
              type: object
              additionalProperties: false
              required: [billing_cycle_anchor, default_allowed_updates, enabled, products,
                proration_behavior, schedule_at_period_end, trial_update_behavior]
              properties:
                billing_cycle_anchor: {type: string, enum: [now, unchanged]}
                default_allowed_updates:
                  type: array
                  items: {type: string, enum: [price, promotion_code, quantity]}
                enabled: {type: boolean}
                products:
                  type: array
                  items:
                    type: object
                    additionalProperties: false
                    required: [adjustable_quantity, prices, product]
                    properties:
                      adjustable_quantity:
                        type: object
                        additionalProperties: false
                        required: [enabled, maximum, minimum]
                        properties:
                          enabled: {type: boolean}
                          maximum: {type: [integer, "null"]}
                          minimum: {type: integer, minimum: 0, maximum: 999999}
                      prices: {type: array, items: {type: string}, maxItems: 10}
                      product: {type: string}
                  maxItems: 10
                proration_behavior: {type: string, enum: [always_invoice, create_prorations, none]}
                schedule_at_period_end:
                  type: object
                  additionalProperties: false
                  required: [conditions]
                  properties: {conditions: {type: array, maxItems: 0, items: {type: string}}}
                trial_update_behavior: {type: string, enum: [continue_trial, end_trial]}
        is_default: {type: boolean}
        livemode: {type: boolean}
        login_page:
          type: object
          additionalProperties: false
          required: [enabled, url]
          properties: {enabled: {type: boolean}, url: {type: "null"}}
        metadata: {$ref: "#/components/schemas/Metadata"}
        name: {type: [string, "null"]}
        updated: {$ref: "#/components/schemas/Time"}

    PortalSessionParameters:
      type: object
      additionalProperties: false
      required: [customer]
      properties:
        customer: {type: string}
        configuration: {$ref: "#/components/schemas/PortalConfigurationId"}
        flow_data:
          type: object
          additionalProperties: false
          required: [type]
          properties:
            type:
              type: string
              enum: [customer_update, payment_method_update, subscription_cancel,
                subscription_update, subscription_update_confirm]
            after_completion:
              type: object
              additionalProperties: false
              required: [type]
              properties:
                type: {type: string, enum: [hosted_confirmation, portal_homepage, redirect]}
                hosted_confirmation:
                  type: object
                  additionalProperties: false
                  properties: {custom_message: {type: string, maxLength: 500}}
                redirect:
                  type: object
                  additionalProperties: false
                  required: [return_url]
                  properties: {return_url: {type: string, maxLength: 2048}}
            subscription_cancel:
              type: object
              additionalProperties: false
              required: [subscription]
              properties: {subscription: {type: string}}
            subscription_update:
              type: object
              additionalProperties: false
              required: [subscription]
              properties: {subscription: {type: string}}
            subscription_update_confirm:
              type: object
              additionalProperties: false
              required: [subscription, items]
              properties:
                subscription: {type: string}
                items:
                  type: array
                  items:
                    type: object
                    additionalProperties: false
                    required: [id]
                    properties:
                      id: {type: string}
                      price: {type: string}
                      quantity: {type: integer, minimum: 0, maximum: 999999}
                  maxItems: 1
                discounts:
                  type: array
                  items:
                    type: object
                    additionalProperties: false
                    properties: {coupon: {type: string}, promotion_code: {type: string}}
        locale:
          type: string
          enum: [auto, ar, bg, cs, da, de, el, en, en-AU, en-CA, en-GB, en-IE, en-IN, en-NZ, en-SG,
            es, es-419, et, fi, fil, fr, fr-CA, he, hi, hi-IN, hr, hu, id, it, ja, ko, lt, lv, ms,
            mt, nb, nl, pl, pt, pt-BR, ro, ru, sk, sl, sv, sw, th, tr, vi, zh, zh-HK, zh-TW]
        return_url: {type: string, maxLength: 2048}
        expand: {$ref: "#/components/schemas/Expand"}

    PortalFlow:
      type: [object, "null"]
      additionalProperties: false
      required: [after_completion, customer_update, subscription_cancel, subscription_update,
        subscription_update_confirm, type]
      properties:
        after_completion:
          type: object
          additionalProperties: false
          required: [hosted_confirmation, redirect, type]
          properties:
            hosted_confirmation:
              type: [object, "null"]
              additionalProperties: false
              required: [custom_message]
              properties: {custom_message: {type: [string, "null"]}}
            redirect:
              type: [object, "null"]
              additionalProperties: false
              required: [return_url]
              properties: {return_url: {type: string}}
            type: {type: string, enum: [hosted_confirmation, portal_homepage, redirect]}
        customer_update: {type: [object, "null"], maxProperties: 0}
        subscription_cancel:
          type: [object, "null"]
          additionalProperties: false
          required: [retention, subscription]
          properties: {retention: {type: "null"}, subscription: {type: string}}
        subscription_update:
          type: [object, "null"]
          additionalProperties: false
          required: [subscription]
          properties: {subscription: {type: string}}
        subscription_update_confirm:
          type: [object, "null"]
          additionalProperties: false
          required: [discounts, items, subscription]
          properties:
            discounts:
              type: [array, "null"]
              items:
                type: object
                additionalProperties: false
                required: [coupon, promotion_code]
                properties:
                  coupon: {type: [string, "null"]}
                  promotion_code: {type: [string, "null"]}
            items:
              type: array
              items:
                type: object
                additionalProperties: false
                required: [id, price]
                properties:
                  id: {type: string}
                  price: {type: [string, "null"]}
                  quantity: {type: integer, minimum: 0, maximum: 999999}
            subscription: {type: string}
        type:
          type: string
          enum: [customer_update, payment_method_update, subscription_cancel, subscription_update,
            subscription_update_confirm]

    PortalSession:
      type: object
      additionalProperties: false
      required: [id, object, configuration, created, customer, customer_account, flow, livemode,
        locale, on_behalf_of, return_url, url]
      properties:
        id: {type: string}
        object: {type: string, enum: [billing_portal.session]}
        configuration: {anyOf: [{type: string}, {$ref: "#/components/schemas/PortalConfiguration"}]}
        created: {$ref: "#/components/schemas/Time"}
        customer: {type: string}
        customer_account: {type: "null"}
        flow: {$ref: "#/components/schemas/PortalFlow"}
        livemode: {type: boolean}
        locale: {type: [string, "null"]}
        on_behalf_of: {type: "null"}
        return_url: {type: [string, "null"]}
        url: {description: Opens the portal for an hour. Null in events., type: [string, "null"]}
