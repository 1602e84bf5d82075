tag: Disputes

paths:
  /v1/disputes:
    get:
      operationId: listDisputes
      summary: List disputes
      x-permission: disputes:read
      parameters:
        - $ref: "#/components/parameters/limit"
        - {name: charge, in: query, schema: {$ref: "#/components/schemas/ChargeId"}}
        - {name: payment_intent, in: query, schema: {$ref: "#/components/schemas/PaymentIntentId"}}
        - {name: starting_after, in: query, schema: {$ref: "#/components/schemas/DisputeId"}}
        - {name: ending_before, in: query, schema: {$ref: "#/components/schemas/DisputeId"}}
        - name: created
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/TimeRange"}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/DisputeList"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}

  /v1/disputes/{id}:
    get:
      operationId: getDispute
      summary: Retrieve a dispute
      x-permission: disputes:read
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/DisputeId"}}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/Dispute"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: updateDispute
      summary: Update a dispute
      x-permission: disputes:write
      x-manual: [docs/reference/money/disputes.md]
      x-example: ["metadata[order]=6735"]
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/DisputeId"}}
        - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              properties:
                evidence: {$ref: "#/components/schemas/EvidenceParameter"}
                submit: {type: boolean}
                metadata: {$ref: "#/components/schemas/MetadataParameter"}
                expand: {$ref: "#/components/schemas/Expand"}
            encoding:
              evidence: {style: deepObject, explode: true}
              metadata: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/Dispute"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/disputes/{id}/close:
    post:
      operationId: closeDispute
      summary: Close a dispute
      x-permission: disputes:write
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/DisputeId"}}
        - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              additionalProperties: false
              properties:
                expand: {$ref: "#/components/schemas/Expand"}
            encoding: {expand: {style: deepObject, explode: true}}
      responses:
        "200": {$ref: "#/components/responses/Dispute"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

components:
  responses:
    Dispute:
      description: Dispute.
      content:
        application/json: {schema: {$ref: "#/components/schemas/Dispute"}}
    DisputeList:
      description: Dispute list.
      content:
        application/json: {schema: {$ref: "#/components/schemas/DisputeList"}}

  schemas:
    DisputeId: {type: string, pattern: '^dp_[0-9a-v]{3}[0-9A-Za-z]{15}$'}

    Dispute:
      type: object
      additionalProperties: false
      required: [id, object, amount, balance_transactions, charge, created, currency,
        enhanced_eligibility_types, evidence, evidence_details, is_charge_refundable, livemode,
        metadata, payment_intent, reason, status]
      properties:
        id: {$ref: "#/components/schemas/DisputeId"}
        object: {type: string, enum: [dispute]}
        amount: {$ref: "#/components/schemas/Amount"}
        balance_transactions:
          type: array
          items: {$ref: "#/components/schemas/BalanceTransaction"}
        charge:
          anyOf: [{$ref: "#/components/schemas/ChargeId"}, {$ref: "#/components/schemas/Charge"}]
        created: {$ref: "#/components/schemas/Time"}
        currency: {$ref: "#/components/schemas/Currency"}
        enhanced_eligibility_types: {type: array, maxItems: 0}
        evidence:
          type: object
          additionalProperties: false
          required: [enhanced_evidence, access_activity_log, billing_address, cancellation_policy,
            cancellation_policy_disclosure, cancellation_rebuttal, customer_communication,
            customer_email_address, customer_name, customer_purchase_ip, customer_signature,
            duplicate_charge_documentation, duplicate_charge_explanation, duplicate_charge_id,
            product_description, receipt, refund_policy, refund_policy_disclosure,
            refund_refusal_explanation, service_date, service_documentation, shipping_address,
            shipping_carrier, shipping_date, shipping_documentation, shipping_tracking_number,
            uncategorized_file, uncategorized_text]
          properties:
            enhanced_evidence: {$ref: "#/components/schemas/Empty"}
            access_activity_log: {type: [string, "null"]}
            billing_address: {type: [string, "null"]}
            cancellation_policy: {$ref: "#/components/schemas/ExpandableFile"}
            cancellation_policy_disclosure: {type: [string, "null"]}
            cancellation_rebuttal: {type: [string, "null"]}
            customer_communication: {$ref: "#/components/schemas/ExpandableFile"}
            customer_email_address: {type: [string, "null"]}
            customer_name: {type: [string, "null"]}
            customer_purchase_ip: {type: [string, "null"]}
            customer_signature: {$ref: "#/components/schemas/ExpandableFile"}
            duplicate_charge_documentation: {$ref: "#/components/schemas/ExpandableFile"}
            duplicate_charge_explanation: {type: [string, "null"]}
            duplicate_charge_id: {type: [string, "null"]}
            product_description: {type: [string, "null"]}
            receipt: {$ref: "#/components/schemas/ExpandableFile"}
            refund_policy: {$ref: "#/components/schemas/ExpandableFile"}
            refund_policy_disclosure: {type: [string, "null"]}
            refund_refusal_explanation: {type: [string, "null"]}
            service_date: {type: [string, "null"]}
            service_documentation: {$ref: "#/components/schemas/ExpandableFile"}
            shipping_address: {type: [string, "null"]}
            shipping_carrier: {type: [string, "null"]}
            shipping_date: {type: [string, "null"]}
            shipping_documentation: {$ref: "#/components/schemas/ExpandableFile"}
            shipping_tracking_number: {type: [string, "null"]}
            uncategorized_file: {$ref: "#/components/schemas/ExpandableFile"}
            uncategorized_text: {type: [string, "null"]}
        evidence_details:
          type: object
          additionalProperties: false
          required: [due_by, enhanced_eligibility, has_evidence, past_due, submission_count,
            submission_method]
          properties:
            due_by: {$ref: "#/components/schemas/Time"}
            enhanced_eligibility: {$ref: "#/components/schemas/Empty"}
            has_evidence: {type: boolean}
            past_due: {type: boolean}
            submission_count: {type: integer}
            submission_method: {type: string, enum: [manual, not_submitted]}
        is_charge_refundable: {type: boolean}
        livemode: {type: boolean}
        metadata: {$ref: "#/components/schemas/Metadata"}
        payment_intent:
          anyOf:
            - $ref: "#/components/schemas/PaymentIntentId"
            - $ref: "#/components/schemas/PaymentIntent"
        payment_method_details:
          type: object
          additionalProperties: false
          required: [type]
          properties:
            card:
              type: object
              additionalProperties: false
              required: [brand, case_type, network, network_reason_code]
              properties:
                brand: {$ref: "#/components/schemas/CardBrand"}
                case_type: {type: string, enum: [chargeback, inquiry]}
                network: {$ref: "#/components/schemas/CardBrand"}
                network_reason_code: {type: "null"}
            processor_page: {$ref: "#/components/schemas/Empty"}
            type: {$ref: "#/components/schemas/MethodType"}
        reason:
          type: string
          enum: [credit_not_processed, duplicate, fraudulent, general, product_not_received,
            product_unacceptable, subscription_canceled, unrecognized, insufficient_funds,
            debit_not_authorized, incorrect_account_details, bank_cannot_process]
        status:
          type: string
          enum: [warning_needs_response, warning_under_review, warning_closed, needs_response,
            under_review, won, lost]

    DisputeList:
      type: object
      additionalProperties: false
      required: [object, data, has_more, url]
      properties:
        object: {type: string, enum: [list]}
        data: {type: array, items: {$ref: "#/components/schemas/Dispute"}}
        has_more: {type: boolean}
        url: {type: string}

    EvidenceParameter:
      type: object
      additionalProperties: false
      properties:
        access_activity_log: {type: string, maxLength: 20000}
        billing_address: {type: string, maxLength: 20000}
        cancellation_policy_disclosure: {type: string, maxLength: 20000}
        cancellation_rebuttal: {type: string, maxLength: 20000}
        customer_email_address: {type: string, maxLength: 20000}
        customer_name: {type: string, maxLength: 20000}
        customer_purchase_ip: {type: string, maxLength: 20000}
        duplicate_charge_explanation: {type: string, maxLength: 20000}
        duplicate_charge_id: {type: string, maxLength: 20000}
        product_description: {type: string, maxLength: 20000}
        refund_policy_disclosure: {type: string, maxLength: 20000}
        refund_refusal_explanation: {type: string, maxLength: 20000}
        service_date: {type: string, maxLength: 20000}
        shipping_address: {type: string, maxLength: 20000}
        shipping_carrier: {type: string, maxLength: 20000}
        shipping_date: {type: string, maxLength: 20000}
        shipping_tracking_number: {type: string, maxLength: 20000}
        uncategorized_text: {type: string, maxLength: 20000}
        cancellation_policy: {$ref: "#/components/schemas/FileId"}
        customer_communication: {$ref: "#/components/schemas/FileId"}
        customer_signature: {$ref: "#/components/schemas/FileId"}
        duplicate_charge_documentation: {$ref: "#/components/schemas/FileId"}
        receipt: {$ref: "#/components/schemas/FileId"}
        refund_policy: {$ref: "#/components/schemas/FileId"}
        service_documentation: {$ref: "#/components/schemas/FileId"}
        shipping_documentation: {$ref: "#/components/schemas/FileId"}
        uncategorized_file: {$ref: "#/components/schemas/FileId"}
