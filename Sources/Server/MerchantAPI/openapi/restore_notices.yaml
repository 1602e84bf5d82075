tag: Restore notices

paths:
  /v1/restore_notices:
    get:
      operationId: listRestoreNotices
      summary: List restore notices
      x-permission: account:read
      x-manual: [docs/reference/api/restore-notices.md]
      parameters:
        - $ref: "#/components/parameters/limit"
        - {name: starting_after, in: query, schema: {type: string}}
        - {name: ending_before, in: query, schema: {type: string}}
        - name: created
          in: query
          description: >-
            Filters by the time of creation: one Unix time, or a range.
          style: deepObject
          explode: true
          schema: {$ref: "#/components/schemas/TimeRange"}
      responses:
        "200": {$ref: "#/components/responses/RestoreNoticeList"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}

  /v1/restore_notices/{id}:
    get:
      operationId: getRestoreNotice
      summary: Retrieve a restore notice
      x-permission: account:read
      parameters:
        - name: id
          in: path
          description: The notice's id, which begins with `rstn_`.
          required: true
          schema: {type: string}
      responses:
        "200": {$ref: "#/components/responses/RestoreNotice"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}

  /v1/restore_notices/{id}/confirm:
    post:
      operationId: confirmRestoreNotice
      summary: Confirm a restore notice
      description: Lets renewals go on. Repeat the lost period's cancellations first.
      x-permission: account:write
      parameters:
        - name: id
          in: path
          description: The notice's id, which begins with `rstn_`.
          required: true
          schema: {type: string}
        - $ref: "#/components/parameters/Idempotency-Key"
      responses:
        "200": {$ref: "#/components/responses/RestoreNotice"}
        "403": {$ref: "#/components/responses/Forbidden"}
        "404": {$ref: "#/components/responses/NotFound"}
        "409": {$ref: "#/components/responses/KeyInUse"}

components:
  responses:
    RestoreNotice:
      description: Restore notice.
      content:
        application/json: {schema: {$ref: "#/components/schemas/RestoreNotice"}}
    RestoreNoticeList:
      description: Restore notice list.
      content:
        application/json: {schema: {$ref: "#/components/schemas/RestoreNoticeList"}}

  schemas:
    RestoreNotice:
      type: object
      additionalProperties: false
      required: [id, object, confirmed_at, created, livemode, lost_period, renewals_resume_at,
        settings_as_of]
      properties:
        id: {type: string}
        object: {type: string, enum: [restore_notice]}
        confirmed_at: {type: [integer, "null"]}
        created: {$ref: "#/components/schemas/Time"}
        livemode: {type: boolean}
        lost_period:
          description: Changes of this period may be lost.
          type: object
          additionalProperties: false
          required: [end, start]
          properties:
            end: {$ref: "#/components/schemas/Time"}
            start: {$ref: "#/components/schemas/Time"}
        renewals_resume_at:
          description: Renewals wait until then. Null for a merchant without subscriptions.
          type: [integer, "null"]
        settings_as_of:
          description: Products, prices, payment links and fraud rules are back at this time.
          $ref: "#/components/schemas/Time"

    RestoreNoticeList:
      type: object
      additionalProperties: false
      required: [object, data, has_more, url]
      properties:
        object: {type: string, enum: [list]}
        data: {type: array, items: {$ref: "#/components/schemas/RestoreNotice"}}
        has_more: {type: boolean}
        url: {type: string}
