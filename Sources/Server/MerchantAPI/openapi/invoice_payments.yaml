tag: Invoice payments

paths:
  /v1/invoice_payments:
    get:
      operationId: listInvoicePayments
      summary: List invoice payments
      description: Always empty, as the gateway has no invoices.
      x-permission: payment_intents:read
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/created"
        - {name: invoice, in: query, schema: {type: string, minLength: 1, maxLength: 5000}}
        - {name: status, in: query, schema: {type: string, minLength: 1, maxLength: 5000}}
        - {name: starting_after, in: query, schema: {type: string, minLength: 1, maxLength: 5000}}
        - {name: ending_before, in: query, schema: {type: string, minLength: 1, maxLength: 5000}}
        - name: payment
          in: query
          style: deepObject
          explode: true
          schema:
            type: object
            additionalProperties: false
            properties:
              type: {type: string, enum: [payment_intent, payment_record]}
              payment_intent: {$ref: "#/components/schemas/PaymentIntentId"}
              payment_record: {type: string, minLength: 1, maxLength: 5000}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/EmptyList"}
        "403": {$ref: "#/components/responses/Forbidden"}
