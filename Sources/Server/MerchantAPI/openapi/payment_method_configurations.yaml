tag: Method configurations

paths:
  /v1/payment_method_configurations:
    get:
      operationId: listPaymentMethodConfigurations
      summary: List payment method configurations
      description: Each mode has one configuration.
      x-permission: account:read
      parameters:
        - $ref: "#/components/parameters/limit"
        - {name: starting_after, in: query, schema: {type: string}}
        - {name: ending_before, in: query, schema: {type: string}}
        - {name: active, in: query, schema: {type: boolean}}
      responses:
        "200": {$ref: "#/components/responses/PaymentMethodConfigurationList"}
        "403": {$ref: "#/components/responses/Forbidden"}

  /v1/payment_method_configurations/{id}:
    get:
      operationId: getPaymentMethodConfiguration
      summary: Retrieve a payment method configuration
      x-permission: account:read
      parameters:
        - name: id
          in: path
          required: true
          schema: {type: string, pattern: '^pmc_[0-9A-Za-z]{17}$'}
      responses:
        "200": {$ref: "#/components/responses/PaymentMethodConfiguration"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: updatePaymentMethodConfiguration
      summary: Update a payment method configuration
      description: >-
        `TYPE[display_preference][preference]` switches a method on or off. Cards are always on.
      x-example: ["pix[display_preference][preference]=on"]
      x-permission: account:write
      x-manual: [docs/reference/api/console.md#payment-methods]
      parameters:
        - name: id
          in: path
          required: true
          schema: {type: string, pattern: '^pmc_[0-9A-Za-z]{17}$'}
        - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              properties:
                card:
                  type: object
                  additionalProperties: false
                  properties:
                    display_preference:
                      type: object
                      additionalProperties: false
                      properties:
                        preference: {enum: [none, "off", "on"]}
                alipay:
                  type: object
                  additionalProperties: false
                  properties:
                    display_preference:
                      type: object
                      additionalProperties: false
                      properties:
                        preference: {enum: [none, "off", "on"]}
                ideal:
                  type: object
                  additionalProperties: false
                  properties:
                    display_preference:
                      type: object
                      additionalProperties: false
                      properties:
                        preference: {enum: [none, "off", "on"]}
                mobile_money:
                  type: object
                  additionalProperties: false
                  properties:
                    display_preference:
                      type: object
                      additionalProperties: false
                      properties:
                        preference: {enum: [none, "off", "on"]}
                pix:
                  type: object
                  additionalProperties: false
                  properties:
                    display_preference:
                      type: object
                      additionalProperties: false
                      properties:
                        preference: {enum: [none, "off", "on"]}
                sepa_debit:
                  type: object
                  additionalProperties: false
                  properties:
                    display_preference:
                      type: object
                      additionalProperties: false
                      properties:
                        preference: {enum: [none, "off", "on"]}
                upi:
                  type: object
                  additionalProperties: false
                  properties:
                    display_preference:
                      type: object
                      additionalProperties: false
                      properties:
                        preference: {enum: [none, "off", "on"]}
                wechat_pay:
                  type: object
                  additionalProperties: false
                  properties:
                    display_preference:
                      type: object
                      additionalProperties: false
                      properties:
                        preference: {enum: [none, "off", "on"]}
            encoding:
              card: {style: deepObject, explode: true}
              alipay: {style: deepObject, explode: true}
              ideal: {style: deepObject, explode: true}
              mobile_money: {style: deepObject, explode: true}
              pix: {style: deepObject, explode: true}
              sepa_debit: {style: deepObject, explode: true}
              upi: {style: deepObject, explode: true}
              wechat_pay: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/PaymentMethodConfiguration"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

components:
  responses:
    PaymentMethodConfiguration:
      description: Configuration.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PaymentMethodConfiguration"}}
    PaymentMethodConfigurationList:
      description: Configurations.
      content:
        application/json:
          schema:
            type: object
            required: [object, data, has_more, url]
            properties:
              data: {type: array, items: {$ref: "#/components/schemas/PaymentMethodConfiguration"}}

  schemas:
    PaymentMethodConfiguration:
      type: object
      additionalProperties: false
      required: [id, object, active, application, is_default, livemode, name, parent, card, alipay,
        ideal, mobile_money, pix, sepa_debit, upi, wechat_pay]
      properties:
        id: {type: string}
        object: {const: payment_method_configuration}
        active: {const: true}
        application: {type: "null"}
        is_default: {const: true}
        livemode: {type: boolean}
        name: {type: string}
        parent: {type: "null"}
        card:
          type: object
          required: [available, display_preference, has_link]
          properties:
            available:
              type: boolean
              description: It is on and has a link.
            display_preference:
              type: object
              required: [overridable, preference, value]
              properties:
                overridable: {type: "null"}
                preference: {enum: ["off", "on"]}
                value: {enum: ["off", "on"]}
            has_link:
              type: boolean
              description: A link serves it. An extension of Sunny.
        alipay:
          type: object
          required: [available, display_preference, has_link]
          properties:
            available:
              type: boolean
              description: It is on and has a link.
            display_preference:
              type: object
              required: [overridable, preference, value]
              properties:
                overridable: {type: "null"}
                preference: {enum: ["off", "on"]}
                value: {enum: ["off", "on"]}
            has_link:
              type: boolean
              description: A link serves it. An extension of Sunny.
        ideal:
          type: object
          required: [available, display_preference, has_link]
          properties:
            available:
              type: boolean
              description: It is on and has a link.
            display_preference:
              type: object
              required: [overridable, preference, value]
              properties:
                overridable: {type: "null"}
                preference: {enum: ["off", "on"]}
                value: {enum: ["off", "on"]}
            has_link:
              type: boolean
              description: A link serves it. An extension of Sunny.
        mobile_money:
          type: object
          required: [available, display_preference, has_link]
          properties:
            available:
              type: boolean
              description: It is on and has a link.
            display_preference:
              type: object
              required: [overridable, preference, value]
              properties:
                overridable: {type: "null"}
                preference: {enum: ["off", "on"]}
                value: {enum: ["off", "on"]}
            has_link:
              type: boolean
              description: A link serves it. An extension of Sunny.
        pix:
          type: object
          required: [available, display_preference, has_link]
          properties:
            available:
              type: boolean
              description: It is on and has a link.
            display_preference:
              type: object
              required: [overridable, preference, value]
              properties:
                overridable: {type: "null"}
                preference: {enum: ["off", "on"]}
                value: {enum: ["off", "on"]}
            has_link:
              type: boolean
              description: A link serves it. An extension of Sunny.
        sepa_debit:
          type: object
          required: [available, display_preference, has_link]
          properties:
            available:
              type: boolean
              description: It is on and has a link.
            display_preference:
              type: object
              required: [overridable, preference, value]
              properties:
                overridable: {type: "null"}
                preference: {enum: ["off", "on"]}
                value: {enum: ["off", "on"]}
            has_link:
              type: boolean
              description: A link serves it. An extension of Sunny.
        upi:
          type: object
          required: [available, display_preference, has_link]
          properties:
            available:
              type: boolean
              description: It is on and has a link.
            display_preference:
              type: object
              required: [overridable, preference, value]
              properties:
                overridable: {type: "null"}
                preference: {enum: ["off", "on"]}
                value: {enum: ["off", "on"]}
            has_link:
              type: boolean
              description: A link serves it. An extension of Sunny.
        wechat_pay:
          type: object
          required: [available, display_preference, has_link]
          properties:
            available:
              type: boolean
              description: It is on and has a link.
            display_preference:
              type: object
              required: [overridable, preference, value]
              properties:
                overridable: {type: "null"}
                preference: {enum: ["off", "on"]}
                value: {enum: ["off", "on"]}
            has_link:
              type: boolean
              description: A link serves it. An extension of Sunny.
