tag: Tax rates

paths:
  /v1/tax_rates:
    get:
      operationId: listTaxRates
      summary: List tax rates
      x-permission: tax_rates:read
      parameters:
        - $ref: "#/components/parameters/limit"
        - {name: starting_after, in: query, schema: {$ref: "#/components/schemas/TaxRateId"}}
        - {name: ending_before, in: query, schema: {$ref: "#/components/schemas/TaxRateId"}}
        - $ref: "#/components/parameters/created"
        - {name: active, in: query, schema: {type: boolean}}
        - {name: inclusive, in: query, schema: {type: boolean}}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/TaxRateList"}
        "403": {$ref: "#/components/responses/Forbidden"}
    post:
      operationId: createTaxRate
      summary: Create a tax rate
      x-permission: tax_rates:write
      x-manual: [docs/reference/api/coupons.md]
      x-example: [display_name=VAT, percentage=19, inclusive=false]
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema: {$ref: "#/components/schemas/TaxRateParameters"}
            encoding:
              metadata: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/TaxRate"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "409": {$ref: "#/components/responses/KeyInUse"}

  /v1/tax_rates/{id}:
    get:
      operationId: getTaxRate
      summary: Retrieve a tax rate
      x-permission: tax_rates:read
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/TaxRateId"}}
        - name: expand
          in: query
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/Expand"}
      responses:
        "200": {$ref: "#/components/responses/TaxRate"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
    post:
      operationId: updateTaxRate
      summary: Update a tax rate
      x-permission: tax_rates:write
      x-example: [jurisdiction=DE]
      parameters:
        - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/TaxRateId"}}
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Expect"
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema: {$ref: "#/components/schemas/TaxRateChange"}
            encoding:
              metadata: {style: deepObject, explode: true}
              expand: {style: deepObject, explode: true}
      responses:
        "200": {$ref: "#/components/responses/TaxRate"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

components:
  responses:
    TaxRate:
      description: Tax rate.
      content:
        application/json: {schema: {$ref: "#/components/schemas/TaxRate"}}
    TaxRateList:
      description: Tax rate list.
      content:
        application/json: {schema: {$ref: "#/components/schemas/TaxRateList"}}

  schemas:
    TaxRateId: {type: string, pattern: '^txr_[0-9A-Za-z]{14,}$'}

    TaxType:
      type: string
      enum: [admissions_tax, amusement_tax, attendance_tax, communications_tax, digital_excise_tax,
        entertainment_tax, get_fund, gross_receipts_tax, gst, hospitality_tax, hst, igst, jct,
        lease_tax, luxury_tax, mass_transit_parking_tax, nhil, parking_tax, pst, qst, resort_tax,
        retail_delivery_fee, rst, sales_tax, service_tax, tourism_tax, utility_users_tax, vat]

    TaxRateParameters:
      type: object
      additionalProperties: false
      required: [display_name, inclusive, percentage]
      properties:
        percentage: {type: number, minimum: 0, maximum: 100}
        inclusive: {type: boolean}
        display_name: {type: string, minLength: 1, maxLength: 50}
        active: {type: boolean}
        country: {type: string, maxLength: 2}
        description: {type: string, maxLength: 500}
        jurisdiction: {type: string, maxLength: 50}
        state: {type: string, maxLength: 10}
        tax_type: {$ref: "#/components/schemas/TaxType"}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}
        expand: {$ref: "#/components/schemas/Expand"}

    TaxRateChange:
      type: object
      additionalProperties: false
      properties:
        display_name: {type: string, minLength: 1, maxLength: 50}
        active: {type: boolean}
        country: {type: string, maxLength: 2}
        description: {type: string, maxLength: 500}
        jurisdiction: {type: string, maxLength: 50}
        state: {type: string, maxLength: 10}
        tax_type: {$ref: "#/components/schemas/TaxType"}
        metadata: {$ref: "#/components/schemas/MetadataParameter"}
        expand: {$ref: "#/components/schemas/Expand"}

    TaxRateList:
      type: object
      additionalProperties: false
      required: [object, data, has_more, url]
      properties:
        object: {type: string, enum: [list]}
        data: {type: array, items: {$ref: "#/components/schemas/TaxRate"}}
        has_more: {type: boolean}
        url: {type: string}

    TaxRate:
      type: object
      additionalProperties: false
      required: [id, object, active, country, created, description, display_name,
        effective_percentage, flat_amount, inclusive, jurisdiction, jurisdiction_level, livemode,
        metadata, percentage, rate_type, state, tax_type]
      properties:
        id: {type: string}
        object: {type: string, enum: [tax_rate]}
        active: {type: boolean}
        country: {type: [string, "null"]}
        created: {$ref: "#/components/schemas/Time"}
        description: {type: [string, "null"]}
        display_name: {type: string}
        effective_percentage: {type: "null"}
        flat_amount: {type: "null"}
        inclusive: {type: boolean}
        jurisdiction: {type: [string, "null"]}
        jurisdiction_level: {type: "null"}
        livemode: {type: boolean}
        metadata: {$ref: "#/components/schemas/Metadata"}
        percentage: {type: number}
        rate_type: {type: "null"}
        state: {type: [string, "null"]}
        tax_type: {type: [string, "null"]}
