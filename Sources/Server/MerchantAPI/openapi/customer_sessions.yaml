tag: Customer sessions

paths:
  /v1/customer_sessions:
    post:
      operationId: createCustomerSession
      summary: Create a customer session
      description: >-
        Stores nothing, so that a retry makes another customer session. A restricted key has to read
        payment methods for `payment_method_redisplay`, and to write them for
        `payment_method_remove`.
      x-permission: customers:write
      x-manual: [docs/reference/api/publishable-keys.md#customer-sessions]
      x-example: [customer=CUSTOMER_ID, "components[payment_element][enabled]=true"]
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              required: [customer, components]
              properties:
                customer: {$ref: "#/components/schemas/CustomerId"}
                components:
                  type: object
                  additionalProperties: false
                  required: [payment_element]
                  properties:
                    payment_element: {$ref: "#/components/schemas/PaymentElementComponent"}
                expand: {type: array, items: {enum: [customer]}}
            encoding:
              components:
                style: deepObject
                explode: true
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/CustomerSession"}
        "403": {$ref: "#/components/responses/Forbidden"}

components:
  responses:
    CustomerSession:
      description: Customer session.
      content:
        application/json: {schema: {$ref: "#/components/schemas/CustomerSession"}}

  schemas:
    PaymentElementComponent:
      type: object
      additionalProperties: false
      required: [enabled]
      properties:
        enabled: {enum: [true]}
        features:
          type: object
          additionalProperties: false
          properties:
            payment_method_allow_redisplay_filters:
              type: array
              items: {enum: [always, limited, unspecified]}
            payment_method_redisplay: {enum: [enabled, disabled]}
            payment_method_redisplay_limit: {type: integer, minimum: 1, maximum: 10}
            payment_method_remove: {enum: [enabled, disabled]}
            payment_method_save: {enum: [enabled, disabled]}
            payment_method_save_usage: {enum: [on_session, off_session, null]}

    CustomerSession:
      type: object
      required: [object, client_secret, components, created, customer, expires_at, livemode]
      properties:
        object: {const: customer_session}
        client_secret: {type: string}
        components:
          type: object
          properties:
            payment_element: {$ref: "#/components/schemas/PaymentElementComponent"}
        created: {type: integer}
        customer:
          anyOf:
            - $ref: "#/components/schemas/CustomerId"
            - $ref: "#/components/schemas/Customer"
        expires_at: {type: integer}
        livemode: {type: boolean}
