tag: Billing settings

paths:
  /v1/billing_settings:
    get:
      operationId: getBillingSettings
      summary: Retrieve the billing settings
      x-permission: account:read
      responses:
        "200": {$ref: "#/components/responses/BillingSettings"}
        "403": {$ref: "#/components/responses/Forbidden"}
    post:
      operationId: updateBillingSettings
      summary: Update the billing settings
      description: >-
        Sets the retries of failed renewals, and the numbers and footer of invoices.
      x-permission: account:write
      x-manual: [docs/reference/api/billing-settings.md]
      x-example: ["retry_days[]=3", "retry_days[]=7", after_last_retry=mark_unpaid]
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema: {$ref: "#/components/schemas/BillingSettingsChange"}
            encoding:
              retry_days: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/BillingSettings"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/KeyInUse"}

components:
  responses:
    BillingSettings:
      description: Billing settings.
      content:
        application/json: {schema: {$ref: "#/components/schemas/BillingSettings"}}

  schemas:
    BillingSettingsChange:
      type: object
      additionalProperties: false
      properties:
        retry_days:
          description: The days from each failed attempt to the next. Empty for no retries.
          anyOf:
            - {type: array, maxItems: 8, items: {type: integer, minimum: 1, maximum: 60}}
            - {type: string, maxLength: 0}
        after_last_retry:
          description: >-
            The action on a subscription whose last retry has failed. Until you set this, Sunny
            cancels it.
          type: string
          enum: [cancel, mark_unpaid, leave_past_due]
        after_returned_debit:
          description: The subscription's fate when a bank takes back a debit that has paid for it.
          type: string
          enum: [leave_active, mark_past_due]
        number_prefix:
          description: >-
            Begins each new invoice number, in capitals and digits. The count goes on when it
            changes.
          type: string
          pattern: '^[0-9A-Z]{0,12}$'
        footer:
          description: The closing text of new invoices whose customer has no footer.
          $ref: "#/components/schemas/Text"

    BillingSettings:
      type: object
      additionalProperties: false
      required: [object, after_last_retry, after_returned_debit, footer, livemode, number_prefix,
        retry_days]
      properties:
        object: {const: billing_settings}
        after_last_retry: {type: string, enum: [cancel, mark_unpaid, leave_past_due]}
        after_returned_debit: {type: string, enum: [leave_active, mark_past_due]}
        footer: {type: [string, "null"]}
        livemode: {type: boolean}
        number_prefix: {type: [string, "null"]}
        retry_days: {type: array, maxItems: 8, items: {type: integer, minimum: 1, maximum: 60}}
