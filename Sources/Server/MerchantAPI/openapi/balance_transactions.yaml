tag: Balance transactions

paths:
  /v1/balance_transactions:
    get:
      operationId: listBalanceTransactions
      summary: List balance transactions
      x-permission: balance_transactions:read
      parameters:
        - $ref: "#/components/parameters/limit"
        - name: currency
          in: query
          description: Returns only the transactions in this currency.
          schema: {$ref: "#/components/schemas/CurrencyParameter"}
        - name: payout
          in: query
          description: >-
            Returns only the transactions that this automatic payout has paid out. A manual payout
            has none.
          schema: {$ref: "#/components/schemas/PayoutId"}
        - name: source
          in: query
          description: >-
            Returns only the transactions that this charge, refund, dispute or payout has caused.
          schema: {type: string}
        - name: type
          in: query
          description: >-
            Returns only the transactions of one type, such as `charge`, `refund` or `payout`.
          schema: {type: string}
        - name: starting_after
          in: query
          schema: {$ref: "#/components/schemas/BalanceTransactionId"}
        - name: ending_before
          in: query
          schema: {$ref: "#/components/schemas/BalanceTransactionId"}
        - name: created
          in: query
          description: >-
            Filters by the time of creation: one Unix time, or a range.
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/TimeRange"}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/BalanceTransactionList"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}

  /v1/balance_transactions/{id}:
    get:
      operationId: getBalanceTransaction
      summary: Retrieve a balance transaction
      x-permission: balance_transactions:read
      parameters:
        - name: id
          in: path
          description: The id of the balance transaction, which begins with `txn_`.
          required: true
          schema: {$ref: "#/components/schemas/BalanceTransactionId"}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/BalanceTransaction"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}

components:
  responses:
    BalanceTransaction:
      description: Balance transaction.
      content:
        application/json: {schema: {$ref: "#/components/schemas/BalanceTransaction"}}
    BalanceTransactionList:
      description: Balance transaction list.
      content:
        application/json: {schema: {$ref: "#/components/schemas/BalanceTransactionList"}}

  schemas:
    BalanceTransactionId: {type: string, pattern: '^txn_[0-9a-v]{3}[0-9A-Za-z]{15,}$'}

    BalanceTransaction:
      type: object
      additionalProperties: false
      required: [id, object, amount, available_on, balance_type, created, currency, description,
        exchange_rate, fee, fee_details, net, reporting_category, source, status, type]
      properties:
        id: {$ref: "#/components/schemas/BalanceTransactionId"}
        object: {type: string, enum: [balance_transaction]}
        amount:
          description: Negative where money leaves the balance.
          $ref: "#/components/schemas/Amount"
        available_on: {$ref: "#/components/schemas/Time"}
        balance_type: {type: string, enum: [payments]}
        created: {$ref: "#/components/schemas/Time"}
        currency: {$ref: "#/components/schemas/Currency"}
        description: {type: [string, "null"]}
        exchange_rate:
          description: Multiplies the source's minor units into those of `amount`.
          type: [number, "null"]
        fee: {$ref: "#/components/schemas/Amount"}
        fee_details:
          type: array
          maxItems: 1
          items:
            type: object
            additionalProperties: false
            required: [amount, application, currency, description, type]
            properties:
              amount: {$ref: "#/components/schemas/Amount"}
              application: {type: "null"}
              currency: {$ref: "#/components/schemas/Currency"}
              description: {type: string}
              type: {type: string, enum: [stripe_fee]}
        net: {$ref: "#/components/schemas/Amount"}
        reporting_category:
          type: string
          enum: [charge, charge_failure, refund, refund_failure, dispute, dispute_reversal, payout,
            payout_reversal, payout_minimum_balance_hold, payout_minimum_balance_release,
            other_adjustment, risk_reserved_funds]
        source:
          anyOf:
            - $ref: "#/components/schemas/DisputeId"
            - $ref: "#/components/schemas/PayoutId"
            - $ref: "#/components/schemas/Dispute"
            - $ref: "#/components/schemas/Payout"
            - $ref: "#/components/schemas/ChargeId"
            - $ref: "#/components/schemas/RefundId"
            - $ref: "#/components/schemas/Charge"
            - $ref: "#/components/schemas/Refund"
            - type: "null"
        status: {type: string, enum: [pending, available]}
        type:
          type: string
          enum: [charge, refund, refund_failure, adjustment, payout, payout_cancel, payout_failure,
            payout_minimum_balance_hold, payout_minimum_balance_release, payment_failure_refund,
            reserve_hold, reserve_release]

    ExpandableBalanceTransaction:
      description: Null until money has moved.
      anyOf:
        - $ref: "#/components/schemas/BalanceTransactionId"
        - $ref: "#/components/schemas/BalanceTransaction"
        - {type: "null"}

    BalanceTransactionList:
      type: object
      additionalProperties: false
      required: [object, data, has_more, url]
      properties:
        object: {type: string, enum: [list]}
        data: {type: array, items: {$ref: "#/components/schemas/BalanceTransaction"}}
        has_more: {type: boolean}
        url: {type: string}
