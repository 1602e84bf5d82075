tag: Balance

paths:
  /v1/balance:
    get:
      operationId: getBalance
      summary: Retrieve the balance
      x-permission: balance:read
      x-manual: [docs/reference/money/settlement.md]
      responses:
        "200": {$ref: "#/components/responses/Balance"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}

components:
  responses:
    Balance:
      description: Balance.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Balance"}}

  schemas:
    Balance:
      type: object
      additionalProperties: false
      required: [object, available, livemode, pending]
      properties:
        object: {type: string, enum: [balance]}
        available: {type: array, items: {$ref: "#/components/schemas/Funds"}}
        livemode: {type: boolean}
        pending: {type: array, items: {$ref: "#/components/schemas/Funds"}}

    Funds:
      type: object
      additionalProperties: false
      required: [amount, currency, source_types]
      properties:
        amount: {$ref: "#/components/schemas/Amount"}
        currency: {$ref: "#/components/schemas/Currency"}
        source_types:
          type: object
          additionalProperties: false
          required: [card]
          properties:
            card: {$ref: "#/components/schemas/Amount"}
