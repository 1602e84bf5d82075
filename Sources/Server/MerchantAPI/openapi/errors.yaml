components:
  responses:
    BadRequest:
      description: Invalid parameters, or the object's state does not allow the request.
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorAnswer"}}
    Unauthorized:
      description: The key is missing, unknown or, with the code `api_key_expired`, revoked.
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorAnswer"}}
    CardError:
      description: The card was declined or cannot be used.
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorAnswer"}}
    Forbidden:
      description: A publishable key, or a restricted one without this permission.
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorAnswer"}}
    NotFound:
      description: No such object.
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorAnswer"}}
    KeyInUse:
      description: A request with this idempotency key is in progress.
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorAnswer"}}
    Misdirected:
      description: The merchant's card numbers are taken in another jurisdiction.
      headers:
        Request-Id: {$ref: "#/components/headers/Request-Id"}
        Stripe-Version: {$ref: "#/components/headers/Stripe-Version"}
        Idempotency-Key: {$ref: "#/components/headers/Idempotency-Key"}
        Stripe-Should-Retry: {$ref: "#/components/headers/Stripe-Should-Retry"}
        Location: {$ref: "#/components/headers/Location"}
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorAnswer"}}
    TooManyRequests:
      description: Too many requests, or another request is changing the object.
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorAnswer"}}
    Refused:
      description: >-
        Refused before it was read, with 408, 413, 414, 415, 417 or 431: a slow or large body, a
        long URL, a coding other than gzip, another Expect, or long headers.
      content:
        application/json:
          schema:
            type: object
            additionalProperties: false
            required: [error]
            properties:
              error:
                type: object
                additionalProperties: false
                required: [message, type]
                properties:
                  message: {type: string}
                  type: {type: string, enum: [invalid_request_error]}
      headers: {}
    Unavailable:
      description: The outcome is not known yet. Retry with the same idempotency key.
      content:
        application/json: {schema: {$ref: "#/components/schemas/ErrorAnswer"}}

  schemas:
    ErrorAnswer:
      type: object
      additionalProperties: false
      required: [error]
      properties:
        error: {$ref: "#/components/schemas/Error"}

    Error:
      type: object
      additionalProperties: false
      required: [message, type]
      properties:
        advice_code:
          description: Whether a card that its issuer has declined may be tried again.
          type: string
          enum: [confirm_card_data, do_not_try_again, try_again_later]
        network_advice_code:
          description: Mastercard's merchant advice code.
          type: string
        charge: {$ref: "#/components/schemas/ChargeId"}
        code:
          type: string
          enum: [amount_too_large, amount_too_small, api_key_expired, feature_not_enabled,
            authentication_required, balance_insufficient, card_decline_rate_limit_exceeded,
            card_declined, charge_already_refunded, charge_disputed, payouts_not_allowed,
            vault_unavailable, email_invalid, expired_card, idempotency_key_in_use, incorrect_cvc,
            incorrect_number, invalid_characters, invalid_cvc, invalid_expiry_month,
            invalid_expiry_year, invalid_number, lock_timeout, missing, parameter_invalid_empty,
            parameter_invalid_integer, parameter_missing, parameter_unknown,
            payment_intent_authentication_failure, offline_payment_expired,
            offline_payment_restored, payment_intent_invalid_parameter,
            payment_intent_unexpected_state, processing_error, rate_limit, resource_missing,
            processor_unavailable, billed_at_stripe,
            resource_already_exists, secret_key_required, setup_intent_authentication_failure,
            setup_intent_setup_attempt_expired,
            customer_session_expired, setup_intent_invalid_parameter, setup_intent_unexpected_state,
            card_numbers_not_accepted,
            url_invalid, duplicate_of_adopted_payment, testmode_charges_only, account_closed,
            account_number_invalid, charge_not_refundable, debit_not_authorized,
            invalid_bank_account_iban, tax_id_invalid, insufficient_funds,
            invalid_mandate_reference_prefix_format, payment_intent_incompatible_payment_method,
            payment_intent_mandate_invalid, payment_intent_payment_attempt_expired,
            payment_method_currency_mismatch, payment_method_customer_decline,
            payment_method_not_available, payment_method_unactivated,
            payment_method_provider_decline, processor_refused, coupon_expired,
            customer_max_subscriptions, invoice_no_customer_line_items,
            payments_paused, daily_volume_exceeded, restore_unconfirmed,
            customer_tax_location_invalid,
            invoice_no_subscription_line_items, invoice_not_editable, invoice_upcoming_none,
            invoice_payment_intent_requires_action, subscription_payment_intent_requires_action]
        decline_code:
          type: string
          enum: [authentication_required, card_not_supported, card_velocity_exceeded, do_not_honor,
            fraudulent, generic_decline, insufficient_funds, invalid_amount, issuer_not_available,
            live_mode_test_card, lost_card, stolen_card, test_mode_live_card,
            transaction_not_allowed]
        doc_url: {type: string}
        message: {type: string}
        param:
          description: The parameter at fault, as in `card[exp_month]`.
          type: string
        payment_intent: {$ref: "#/components/schemas/PaymentIntent"}
        payment_method: {$ref: "#/components/schemas/PaymentMethod"}
        setup_intent: {$ref: "#/components/schemas/SetupIntent"}
        type:
          type: string
          enum: [api_error, card_error, idempotency_error, invalid_request_error]
