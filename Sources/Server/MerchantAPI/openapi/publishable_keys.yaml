tag: Publishable keys

paths:
  /v1/publishable_keys:
    get:
      operationId: listPublishableKeys
      summary: List publishable keys
      description: Lists the valid keys of the mode, newest first. Stripe has no such route.
      x-permission: account:read
      x-manual: [docs/reference/api/publishable-keys.md]
      responses:
        "200": {$ref: "#/components/responses/PublishableKeyList"}
        "403": {$ref: "#/components/responses/Forbidden"}

components:
  responses:
    PublishableKeyList:
      description: Publishable keys.
      content:
        application/json: {schema: {$ref: "#/components/schemas/PublishableKeyList"}}

  schemas:
    PublishableKeyList:
      type: object
      required: [object, data, has_more, url]
      properties:
        object: {const: list}
        data:
          type: array
          items:
            type: object
            required: [object, expires_at, key, livemode]
            properties:
              object: {const: publishable_key}
              expires_at: {type: [integer, "null"]}
              key: {type: string}
              livemode: {type: boolean}
        has_more: {type: boolean}
        url: {type: string}
